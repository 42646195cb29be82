using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

/// <summary>
/// Runs a server with backups through random events. It knows from which state each state descends, and so which
/// histories compete, what a restore must give, and what retention must keep.
/// </summary>
internal sealed class ServerLife : IDisposable
{
    private static readonly TimeSpan _retry = TimeSpan.FromMinutes(2);

    private readonly int _seed;
    private readonly Random _random;
    private readonly HashSet<Enum> _seen;
    private readonly ArchivedMember _server = new(static settings => settings with { IsBackup = true });
    private readonly List<string> _trace = [];
    private readonly List<State> _states = [];
    private readonly List<(State State, Action Start)> _disks = [];
    private readonly List<Moment> _moments = [];

    // The last archived state of each competing history, oldest first.
    private readonly List<Moment> _ends = [];
    private State _state;
    private Moment? _lastBeforePause;
    private int _archivedStates;
    private bool _wasSkewed;

    // True once a timeline has caught up with states that an earlier one has too, so that both have their times.
    private bool _hasOverlap;

    /// <param name="seed">Selects the events, and whether the server is standalone.</param>
    /// <param name="seen">Receives the events and outcomes that occur.</param>
    public ServerLife(int seed, HashSet<Enum> seen)
    {
        (_seed, _random, _seen) = (seed, new Random(seed), seen);
        _server.Ensemble = seed % 2;
        _state = Add(parent: null);
        _server.Step();
        _ends.Add(Now());
        _archivedStates = _states.Count;
    }

    public enum Event
    {
        Restart, CopyDisk, RevertDisk, SwapDisk, EmptyStart, Begin, BeginEmpty, Restore,
        Trim, Pause, Resume, Skew, Wait,
    }

    public enum Outcome
    {
        LatestRestored, LatestRefused, OnlyHistoryWithData, TimeRestored, TimeNotCovered, TimeAmbiguous, Gap,
        FolderIsBack, Decided, DecidedDuringPause, Expired, KeptPastItsTime, OneTimelineRemains,
    }

    private bool IsPaused => _lastBeforePause is not null;

    private string Folder => _server.Settings.Folder;

    public void Run(int rounds)
    {
        // Each life favours a few events, so that rare sequences of them occur.
        Event[] all = [.. Enum.GetValues<Event>().Where(kind => kind != Event.Skew || _seed % 3 == 0)];
        Event[] events = [.. all, Event.Pause, Event.Pause, .. _random.GetItems(_random.GetItems(all, 3), 9)];
        for (var round = 0; round < rounds; round++)
        {
            if (round == 0 || _random.Next(5) > 0)
                Write();
            Pass(TimeSpan.FromSeconds(_random.Next(1, 20)));
            _moments.Add(Now());
            Pass(TimeSpan.FromSeconds(5));
            if (round == 0)
                Apply(Event.CopyDisk);
            if (!IsPaused)
                Check();
            Apply(Choose(IsPaused && _random.Next(3) > 0 ? [Event.Trim, Event.Resume] : events));
            Pass(_retry);
        }

        Apply(Event.Resume);
        Pass(_retry);
        _moments.ForEach(CheckTime);
        // The newest moment is checked a second before it may expire.
        var due = (_moments.Count > 0 ? _moments[^1] : _ends[^1]).TrueTime + _server.Settings.KeepFor;
        Pass(_server.Settings.Every);
        Pass(TimeSpan.FromTicks(Math.Max(0, (due - _server.Clock.GetUtcNow()).Ticks - TimeSpan.TicksPerSecond)));
        Check();
        Apply(Event.Wait);
        Check();
        if (_ends.Count == 1)
            Expect(ArchiveReader.Timelines(Folder).Count == 1, "timelines pile up", Outcome.OneTimelineRemains);
    }

    public void Dispose() => _server.Dispose();

    private static bool HasData(ZnodeTree tree) => Names(tree).Any();

    private static IEnumerable<string> Names(ZnodeTree tree) =>
        Enumerable.Range(0, 3).Select(static i => $"/{i}").Where(path => tree.TryGet(path, out _));

    private Event Choose(Event[] events) => events[_random.Next(events.Length)];

    private void Apply(Event kind)
    {
        if (kind == Event.Resume && !IsPaused)
            return;
        _seen.Add(kind);
        _trace.Add($"{kind}");
        if (kind is Event.CopyDisk or Event.SwapDisk or Event.EmptyStart)
            _disks.Add((_state, _server.CopyDisk()));
        switch (kind)
        {
            case Event.Restart:
                _server.CopyDisk()();
                break;
            case Event.RevertDisk or Event.SwapDisk:
                var (state, start) = _disks[^Math.Min(_disks.Count, 1 + _random.Next(3))];
                ForgetPause();
                // An outdated copy without writes of its own is no history once the later copy is back.
                if (state != _ends[^1].State && state.Continues(_ends[^1].State))
                    _moments.RemoveAll(moment => moment.State == _ends[^1].State);
                _state = state;
                start();
                _trace.Add($"({state.Number})");
                break;
            case Event.EmptyStart:
                Replace(ZnodeTree.Empty);
                break;
            case Event.Begin:
                Recover(_server.Tree, _server.CurrentEpoch());
                break;
            case Event.BeginEmpty:
                Recover(ZnodeTree.Empty, 0);
                break;
            case Event.Restore:
                var tree = _states[_random.Next(_states.Count)].Tree;
                Recover(tree, Zxid.Epoch(tree.LastZxid));
                break;
            case Event.Trim:
                _server.TrimJournal();
                // A standalone server starts a timeline after a gap only if it has also restarted.
                if (IsPaused && _states.Count % 3 != 0)
                    Apply(Event.Restart);
                break;
            case Event.Pause:
                _lastBeforePause ??= _moments[^1];
                _server.FreeBytes = static () => 0;
                break;
            case Event.Resume:
                _lastBeforePause = null;
                _server.FreeBytes = static () => long.MaxValue;
                break;
            case Event.Skew:
                _wasSkewed = true;
                _server.ClockError = _server.ClockError == TimeSpan.Zero
                    ? TimeSpan.FromSeconds(_random.GetItems<int>([-86_400, -200, 200, 86_400], 1)[0])
                    : TimeSpan.Zero;
                _trace.Add($"({_server.ClockError})");
                // A leader that has dated nothing takes a step back for a correction, so those times have not occurred.
                if (!_server.HasDatedWrites)
                    _moments.RemoveAll(moment => moment.State == _state && moment.Time >= Now().Time);
                // A real leader records the step within a second, and this one with its next write.
                Write();
                break;
            case Event.Wait:
                Pass(_server.Settings.Every * 3);
                Pass(_server.Settings.Every * 2);
                break;
        }
    }

    private void Write()
    {
        var (path, session) = ($"/{_random.Next(3)}", 100 + _states.Count);
        var data = BitConverter.GetBytes(_states.Count);
        WriteRequest request = !Names(_server.Tree).Contains(path) ? new Create(path, data, Acl.Open)
            : _random.Next(4) == 0 ? new Delete(path)
            : new SetData(path, data, -1);
        _server.Commit((new OpenSession(session, [1], 4000), 0), (request, session));
        _state = Add(_state);
        _trace.Add($"{_state.Number}:{_state.Tree.LastZxid:x}");
    }

    private void Recover(ZnodeTree tree, int accepted)
    {
        var now = _server.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Replace(ForcedRecovery.Restart(tree, (int)EpochClock.Skip(accepted, now, null) + 1, now, null, false));
    }

    private void Replace(ZnodeTree tree)
    {
        ForgetPause();
        _server.Replace(tree);
        _server.Ensemble = _seed % 2 * (100 + _states.Count);
        _state = Add(parent: null);
        _trace.Add($"{_state.Number}:{tree.LastZxid:x}");
    }

    /// <summary>Drops the moments of a disk that leaves during a pause, since the archive cannot know them.</summary>
    private void ForgetPause() => _moments.RemoveAll(moment => moment.TrueTime > _lastBeforePause?.TrueTime);

    private State Add(State? parent)
    {
        _states.Add(new State(_states.Count, _server.Tree, parent));
        return _states[^1];
    }

    private Moment Now() => new(
        _state, _server.Time.GetUtcNow(), _server.Clock.GetUtcNow(),
        IsPaused ? null : ArchiveRun.List(Folder)[^1].Timeline);

    /// <summary>Lets the archive work, and notes what its new end means for the histories.</summary>
    private void Pass(TimeSpan time)
    {
        if (IsPaused)
        {
            _server.Step(time);
            return;
        }

        if (IsUndetectableFork())
            Recover(_server.Tree, _server.CurrentEpoch());
        if (IsUndetectableFork())
            Replace(ZnodeTree.Empty);
        var (last, reachesEnd, reachesOriginal) = (_ends[^1], Reaches(_ends[^1]), Reaches(_ends[0]));
        _server.Step(time);
        var now = Now();
        var isMarked = now.Timeline != last.Timeline && Lineage.IsMarked(ArchiveRun.List(Folder)[^1].Path);
        if (IsDecision())
        {
            // After a pause, only the clock and the older znodes show a recovery.
            var isDirect = _state.Tree.LastZxid == Zxid.Of(_server.CurrentEpoch(), 0);
            var isCertain = isDirect || (!_wasSkewed && HasZnodeOf(last.State));
            Settle(now, replaces: isCertain || !isMarked, isDirect ? Outcome.Decided : Outcome.DecidedDuringPause);
        }
        else if (_state.Continues(last.State) && now.Timeline == last.Timeline)
        {
            _hasOverlap |= _moments.Exists(moment => moment.Timeline < now.Timeline
                && _state.Continues(moment.State) && !last.State.Continues(moment.State));
            _ends[^1] = now;
        }
        else if (_state.Continues(last.State))
        {
            Expect(!reachesEnd, "ordinary operation starts a timeline");
            var isCertain = !_wasSkewed && HasZnodeOf(last.State);
            Settle(now, replaces: _ends.Count == 1 && (isCertain || !isMarked), Outcome.Gap);
        }
        else if (now.Timeline == last.Timeline && last.State.Tree.LastZxid == 0)
        {
            _ends[^1] = now;
        }
        else
        {
            var isBack = _ends.Count > 1 && _state.Continues(_ends[0].State);
            Settle(now, replaces: isBack && (reachesOriginal || !isMarked), Outcome.FolderIsBack);
        }

        if (_state != last.State)
            _archivedStates = _states.Count;
    }

    private void Settle(Moment now, bool replaces, Outcome outcome)
    {
        // A timeline that starts empty replaces none.
        if (replaces && (HasData(_state.Tree) || now.Timeline == _ends[^1].Timeline))
        {
            _seen.Add(outcome);
            _ends.Clear();
        }

        _ends.Add(now);
    }

    /// <summary>True if an operator has recovered data since the archive's last write.</summary>
    private bool IsDecision() => _state.Root.Number >= _archivedStates && HasData(_state.Root.Tree);

    private bool HasZnodeOf(State state) => Names(_state.Tree).Any(path =>
        _state.Tree.TryGet(path, out var own) && state.Tree.TryGet(path, out var other)
        && (own.Stat.CreatedZxid, own.Stat.CreatedTime) == (other.Stat.CreatedZxid, other.Stat.CreatedTime));

    /// <summary>True if the journal shows whether the server continues a state.</summary>
    private bool Reaches(Moment end) => _server.Find(end.State.Tree.LastZxid) is var (zxid, checksum)
        && zxid >= 0 && (zxid != end.State.Tree.LastZxid || checksum != BatchChecksum.Unknown);

    /// <summary>
    /// True for another history that the archive cannot tell from a gap or a restore: it is ahead and has no journal
    /// to compare, or a wrong clock has put its epoch after the last write. The operator then has to decide.
    /// </summary>
    private bool IsUndetectableFork()
    {
        if (IsDecision() || _state.Continues(_ends[^1].State) || (!HasData(_state.Tree) && _seed % 2 == 0))
            return false;
        var isNewAndEmpty = _state.Root.Number >= _archivedStates;
        var lacksJournal = !Reaches(_ends[^1]) || (!Reaches(_ends[0]) && !_state.Continues(_ends[0].State));
        var epoch = _server.CurrentEpoch();
        var looksRestored = epoch > Zxid.Epoch(_ends[^1].State.Tree.LastZxid) + 1 && epoch >= EpochClock.FallbackJump;
        return isNewAndEmpty
            ? _wasSkewed && HasData(_state.Tree) && (lacksJournal || looksRestored)
            : (lacksJournal && (_ends.Count == 1 || !_state.Continues(_ends[0].State) || _seed % 2 == 1))
                || (_wasSkewed && looksRestored);
    }

    private void Check()
    {
        CheckLatest();
        var extents = ArchiveReader.Timelines(Folder).ToDictionary(static one => one.Timeline!.Value, Extent);
        foreach (var moment in _moments.Where(static moment => moment.Timeline is not null).Concat(_ends))
        {
            var isKept = extents.GetValueOrDefault(moment.Timeline!.Value)?.RangeOf(moment.State.Tree.LastZxid) != null;
            var contested = _ends.SkipLast(1).FirstOrDefault(end => end.Timeline == moment.Timeline);
            if (!IsDue(moment, _server.Clock.GetUtcNow()))
                Expect(isKept, $"state {moment.State.Number} was deleted early");
            else if (contested is not null && !IsDue(moment, _ends[_ends.IndexOf(contested) + 1].TrueTime))
                Expect(isKept, $"state {moment.State.Number} of a competing history was deleted");
            else if (!isKept)
                _seen.Add(Outcome.Expired);
            if (moment == contested && IsDue(moment, _server.Clock.GetUtcNow()))
                Expect(isKept, $"the end {moment.State.Number} was deleted", Outcome.KeptPastItsTime);
        }

        static ArchiveExtent Extent(ArchiveReader reader) => reader.Extent();
    }

    private bool IsDue(Moment moment, DateTimeOffset now) => now - moment.TrueTime >= _server.Settings.KeepFor;

    private void CheckLatest()
    {
        var backup = Load(null);
        var withData = _ends.FindAll(static end => HasData(end.State.Tree));
        if (_ends.Count == 1)
            Expect(Is(backup, _state), "the latest state is not restored", Outcome.LatestRestored);
        else if (backup is null)
            _seen.Add(Outcome.LatestRefused);
        else if (withData is [var only])
            Expect(Is(backup, only.State) && backup.Warnings.Count > 0, "data is hidden", Outcome.OnlyHistoryWithData);
        else
            Expect(withData.Count == 0 && backup.Warnings.Count > 0, "one of the competing histories is restored");
    }

    private void CheckTime(Moment moment)
    {
        var isCovered = moment.Timeline is not null && !IsDue(moment, _server.Clock.GetUtcNow());
        // A clock that was set back gives the time of an uncovered moment another meaning.
        if (_wasSkewed && !isCovered)
            return;
        if (Load(HistoryPoint.FromTime(moment.Time)) is { } backup)
            Expect(Is(backup, moment.State), $"state {moment.State.Number} is restored wrongly", Outcome.TimeRestored);
        else if (isCovered)
            Expect(_wasSkewed || _hasOverlap, $"state {moment.State.Number} is refused", Outcome.TimeAmbiguous);
        else
            _seen.Add(Outcome.TimeNotCovered);
    }

    private static bool Is(LoadedBackup? backup, State state) => backup?.Tree.Digest() == state.Tree.Digest();

    private LoadedBackup? Load(HistoryPoint? at)
    {
        try
        {
            return BackupSource.Load(Folder, at, null, default);
        }
        catch (BackupException)
        {
            return null;
        }
    }

    private void Expect(bool holds, string failure, Outcome? outcome = null)
    {
        if (!holds)
        {
            Assert.Fail($"Seed {_seed}: {failure}. Events: {string.Join(' ', _trace)}. "
                + $"Ends: {string.Join(' ', _ends.Select(static end => $"{end.State.Number}@{end.Timeline}"))}.");
        }

        if (outcome is { } seen)
            _seen.Add(seen);
    }

    /// <summary>A tree, and the one before it. An empty start and a recovery have no parent.</summary>
    private sealed class State(int number, ZnodeTree tree, State? parent)
    {
        public int Number => number;

        public ZnodeTree Tree => tree;

        public State? Parent => parent;

        public State Root => parent?.Root ?? this;

        public bool Continues(State other) => this == other || parent?.Continues(other) == true;
    }

    /// <summary>A state, its time by the server's clock and in truth, and its timeline unless paused.</summary>
    private sealed record Moment(State State, DateTimeOffset Time, DateTimeOffset TrueTime, int? Timeline);
}
