using Akka.Actor;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Metrics;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// <c>/system/zab/replica</c>: the one owner of the committed tree and of the watches. Commits, reads and registrations of
/// watches pass through its mailbox, but for <see cref="DirectReads"/>. This file has the reads, and ReplicaActor.Commits.cs
/// the commits.
/// </summary>
internal sealed partial class ReplicaActor : UntypedActor
{
    private readonly Attachments _attachments = new();
    private readonly Suspensions _suspensions;
    private readonly List<AwaitApplied> _awaiting = [];
    private readonly List<WatchEvent> _late = [];
    private readonly List<(WatchKind Kind, string Path)> _toRegister = [];
    private readonly WatchRefusals _refusals;
    private readonly PinnedTrees _pins;
    private readonly DeferredReads _deferred;
    private readonly ResultTable _results;
    private WatchTable _watches;
    private ZnodeTree _tree = ZnodeTree.Empty;
    private PublishedTree _published;

    private readonly ChangeLog _changes;
    private readonly TreeSizeWarning _sizeWarning;
    private readonly SequenceWarning _sequenceWarning = new(TimeProvider.System);
    private readonly List<PastEvent> _past = [];
    private readonly bool _denyOpen;

    // In a long run of reads one in so many is measured, and stands for the others: a read takes less than a microsecond.
    private const int MeasuredOneIn = 16;

    private readonly MemberMetrics _metrics;
    private int _readsToMeasure = 1;

    private readonly Action<long, string[]>? _whenSessionEnds;
    private readonly ArchiveFeed[] _archives;
    private readonly ISessionObserver? _sessions;

    public ReplicaActor(
        TreeRules rules, MemberMetrics metrics, Action<long, string[]>? whenSessionEnds, ArchiveFeed[] archives,
        ReadPacing pacing, ISessionObserver? sessions)
    {
        _sessions = sessions;
        _deferred = new DeferredReads(pacing, Self);
        (_denyOpen, _metrics, _whenSessionEnds, _archives) = (rules.DenyOpen, metrics, whenSessionEnds, archives);
        _published = new PublishedTree(_denyOpen, metrics.BytesRead);
        _suspensions = new Suspensions(_attachments, Self);
        _changes = new ChangeLog(maxBytes: rules.ChangeLogBytes);
        _watches = new WatchTable(rules.MaxWatchBytes);
        _refusals = new WatchRefusals(_log, TimeProvider.System);
        _pins = new PinnedTrees(rules, TimeProvider.System);
        _results = new ResultTable(Math.Min(ResultTable.MaxBytes, rules.MaxBytes / 8));
        _sizeWarning = new TreeSizeWarning(rules.MaxBytes);
    }

    /// <param name="rules">What the settings decide about the tree; null for the defaults.</param>
    /// <param name="metrics">What is told of commits and watches; null for nobody.</param>
    /// <param name="whenSessionEnds">
    /// What is told of each session that ends, and of the ephemeral znodes that go with it; not of those in the journal with
    /// which the server starts. Null for nobody.
    /// </param>
    /// <param name="archives">The queues that get every committed batch; null for none.</param>
    /// <param name="pacing">How expensive reads are deferred; null for a slow lane.</param>
    /// <param name="sessions">Follows the lifetime of sessions; null for none.</param>
    public static Props Props(
        TreeRules? rules = null, MemberMetrics? metrics = null, Action<long, string[]>? whenSessionEnds = null,
        ArchiveFeed[]? archives = null, ReadPacing? pacing = null, ISessionObserver? sessions = null)
    {
        // Akka.NET reads variables out of this expression, and would compile code for anything else.
        rules ??= TreeRules.Default;
        metrics ??= MemberMetrics.None;
        archives ??= [];
        pacing ??= ReadPacing.OnSlowLane();
        return Actor.Props.Create(() => new ReplicaActor(rules, metrics, whenSessionEnds, archives, pacing, sessions));
    }

    protected override void PostStop() => _published.Tree = null;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SubmitReads submitted:
                OnReads(submitted);
                break;
            case CommitBatches commit:
                OnCommit(commit.Batches, commit.Made);
                break;
            case ReadTurn:
                if (_deferred.TakeTurn(_attachments) is { } next) OnTurn(next);
                break;
            case DeliverAnswers deliver:
                foreach (ref readonly var answer in deliver.Answers.AsSpan()) _heldAnswers.Enqueue(answer);
                ReleaseAnswers();
                break;
            case AttachSession attach:
                OnAttach(attach);
                break;
            case AwaitApplied awaited:
                _awaiting.Add(awaited);
                break;
            case IdentitiesChanged changed:
                if (_attachments.TryGet(changed.Connection, out var known)) known.Who = changed.Who;
                break;
            case DetachSession detach:
                if (_attachments.Remove(detach.Connection)) _watches.Remove(detach.Connection);
                _pins.Remove(detach.Connection);
                break;
            case TellResults:
                Sender.Tell(new ResultsTold(), Self);
                break;
            case ClientsServed clients:
                (_isRecovered, _isServing) = (true, clients.Serving);
                foreach (var archive in _archives) archive.ServingChanged(clients.Serving);
                _metrics.Stages.ServingChanged(clients.Serving);
                // These may wait for a zxid that is about to be truncated.
                if (!clients.Serving) ClearWaiting();
                if (!_suspensions.Change(clients)) Forget();
                break;
            case ResetReplica reset:
                Forget();
                _tree = reset.Tree;
                foreach (var archive in _archives) archive.Reset(_tree);
                _sessions?.Reset(_tree);
                _changes.Reset(_tree.LastZxid);
                _results.Reset(_tree.LastZxid);
                WarnOfSize();
                break;
            case GetTree:
                Sender.Tell(new TreeSnapshot(_tree));
                break;
            case GetWatches:
                Sender.Tell(new WatchesOfSessions(WatchesOnData()));
                break;
            case FindWatches query:
                Sender.Tell(FoundWatches.Of(Find(query)));
                break;
            case GetReplicaStatus:
                Sender.Tell(new ReplicaStatus(
                    _tree.LastZxid, _tree.Count, _tree.EphemeralCount, _tree.DataBytes, _watches.Count,
                    _watches.PathCount, _tree.SessionCount, _attachments.Count)
                {
                    TreeBytes = _tree.Footprint,
                    SequencesNearOverflow = _tree.State.NearOverflow.Count,
                    WatchBytes = _watches.Bytes,
                    MaxWatchBytes = _watches.MaxBytes,
                    RefusedWatches = _refusals.Count,
                });
                break;
            default:
                Unhandled(message);
                break;
        }
        Flush();
        _watches.Trim();
        _suspensions.ResumeIfSettled(_tree);
        if (_awaiting.Count > 0) _awaiting.RemoveAll(TryAnswer);
        _deferred.RequestTurn();
    }

    private void OnAttach(AttachSession attach)
    {
        var attachment = new Attachment(attach.Connection, attach.SessionId, attach.Session, attach.Who, new DirectReads(_published));
        _attachments.Add(attachment);
        if (_suspensions.IsHolding) _suspensions.Suspend(attachment);
        else TellAttached(attachment);
    }

    private bool TryAnswer(AwaitApplied awaited)
    {
        if (!_attachments.TryGet(awaited.Connection, out var attachment)) return true;
        if (awaited.Zxid > _tree.LastZxid) return false;
        TellAttached(attachment);
        return true;
    }

    private void TellAttached(Attachment attachment) => attachment.Session.Tell(
        new SessionAttached(_tree.LastZxid)
        {
            IsGlobal = _tree.TryGetSession(attachment.SessionId, out _),
            Direct = attachment.Direct,
            Period = _suspensions.Period,
        },
        Self);

    private void OnReads(SubmitReads submitted)
    {
        if (!_attachments.TryGet(submitted.Connection, out var attachment)) return;
        Note(attachment);
        attachment.Reserve(submitted.Reads.Length);
        var (left, single) = (submitted.Reads.Length, submitted.Reads.Length % MeasuredOneIn);
        var budget = _deferred.Budget;
        foreach (ref readonly var read in submitted.Reads.AsSpan())
        {
            _readsToMeasure = left <= single ? 1 : (left - single) % MeasuredOneIn == 0 ? MeasuredOneIn : 0;
            left--;
            if (attachment.MustWait(read.AfterWrite) || (budget -= DeferredReads.CostOf(read.Operation, _tree)) < 0)
                attachment.Wait(read);
            else
                Read(attachment, read);
        }
        _readsToMeasure = 1;
        if (budget < 0) _deferred.Add(attachment);
    }

    private void OnTurn(Attachment attachment)
    {
        if (!attachment.TryPeekReady(out var first)) return;
        // A turn has room for its first read at any cost, and for enough short ones to be worth a thread switch.
        ReadWaiting(attachment, null, Math.Max(4 * _deferred.Budget, DeferredReads.CostOf(first.Operation, _tree)));
    }

    private void Read(Attachment attachment, in NumberedRead read)
    {
        if (attachment.IsDropped) return;
        var operation = read.Operation;
        var reply = operation is GetData or Exists or GetChildren
            ? _tree.Read(operation, attachment.Who, _denyOpen)
            : Special(attachment, operation);
        if (_readsToMeasure > 0 && reply is DataReply data && _metrics.BytesRead.IsWanted)
            _metrics.BytesRead.Add(operation.Path, data.Data?.Length ?? 0, _readsToMeasure);
        switch (operation)
        {
            case GetData { Watch: true } when reply is DataReply:
            case Exists { Watch: true } when reply is StatReply or ErrorReply { Error: ZabError.NoNode }:
                reply = Watch(attachment, WatchKind.Data, operation.Path) ?? reply;
                break;
            case GetChildren { Watch: true } when reply is ChildrenReply:
                reply = Watch(attachment, WatchKind.Children, operation.Path) ?? reply;
                break;
        }
        if (!attachment.IsDropped) attachment.AddAnswer(read.RequestId, _tree.LastZxid, reply);
    }

    /// <summary>Adds a watch and returns null, or returns the refusal.</summary>
    private Reply? Watch(Attachment attachment, WatchKind kind, string path) =>
        _watches.Add(kind, path, attachment.Connection) ? null : _refusals.Refuse(attachment, _watches);

    private Reply Special(Attachment attachment, ReadRequest operation)
    {
        var connection = attachment.Connection;
        switch (operation)
        {
            case SetWatches watches:
                CatchUp(attachment, watches);
                return DoneReply.Instance;
            case AddWatch add:
                var kind = add.Mode == AddWatchMode.Persistent ? WatchKind.Persistent : WatchKind.Recursive;
                return Watch(attachment, kind, add.Path) ?? DoneReply.Instance;
            case ResumeWatch resume:
                return Resume(attachment, resume);
            case RemoveWatches remove:
                return DoneOrNoWatcher(_watches.Remove(KindsOf(remove.Type), remove.Path, connection));
            case CheckWatches check:
                return DoneOrNoWatcher(_watches.Has(KindsOf(check.Type), check.Path, connection));
            case PinnedRead pinned:
                return _pins.Read(pinned, connection, attachment.Who, _tree);
            case GetResults query:
                return (attachment.IsLogged ? _results.Read(attachment.SessionId, query) : ResultPage.Unknown).Encode();
            case ReadZxid:
                return DoneReply.Instance;
            case GetEphemerals ephemerals:
                return new PathsReply(EphemeralsOf(attachment.SessionId, ephemerals.Prefix));
            default:
                return _tree.Read(operation, attachment.Who, _denyOpen);
        }
    }

    /// <summary>
    /// The replica tells what has happened since, and leaves the watch. No change can come between the two.
    /// </summary>
    private Reply Resume(Attachment attachment, ResumeWatch resume)
    {
        _past.Clear();
        if (!_changes.TryRead(resume.SinceZxid, resume.Path, resume.Mode, _past))
            return new ErrorReply(ZabError.ChangesForgotten);
        var kind = resume.Mode == AddWatchMode.Persistent ? WatchKind.Persistent : WatchKind.Recursive;
        if (Watch(attachment, kind, resume.Path) is { } refusal) return refusal;
        foreach (var (happened, isGone, aclThen) in _past)
        {
            var acl = !isGone && _tree.TryGet(happened.Path, out var znode) ? znode.Acl : aclThen;
            if (AclRules.Permits(acl, Permissions.Read, attachment.Who, _denyOpen))
                attachment.Add(0, happened.Zxid, happened);
        }
        return DoneReply.Instance;
    }

    private string[] EphemeralsOf(long sessionId, string? prefix)
    {
        var all = _tree.EphemeralsOf(sessionId);
        // A blank prefix is all: blank as in Java, where every control character is.
        var everything = prefix is null or "/" || !prefix.AsSpan().ContainsAnyExceptInRange('\0', ' ');
        return [.. all.Where(path => everything || path.StartsWith(prefix!, StringComparison.Ordinal))];
    }

    private static Reply DoneOrNoWatcher(bool found) =>
        found ? DoneReply.Instance : new ErrorReply(ZabError.NoWatcher);

    internal static WatchKind KindsOf(WatchType type) => type switch
    {
        WatchType.Children => WatchKind.Children,
        WatchType.Data => WatchKind.Data,
        WatchType.Persistent => WatchKind.Persistent,
        WatchType.PersistentRecursive => WatchKind.Recursive,
        _ => WatchKind.All,
    };

    private void CatchUp(Attachment attachment, SetWatches request)
    {
        WatchCatchUp.Sort(_tree, request, _late, _toRegister);
        foreach (var change in _late) attachment.Add(0, change.Zxid, change);
        foreach (var (kind, path) in _toRegister)
        {
            if (_watches.Add(kind, path, attachment.Connection, isRestored: true)) continue;
            _refusals.RefuseRestore(attachment, _watches);
            Drop(attachment);
            break;
        }
        _late.Clear();
        _toRegister.Clear();
    }

    /// <summary>
    /// Closes a connection whose watches do not fit. Clients ignore an error in the reply to setWatches, and would wait
    /// forever for the lost ones. The session stays open, and its client tries another server.
    /// </summary>
    private void Drop(Attachment attachment)
    {
        attachment.IsDropped = true;
        _attachments.Remove(attachment.Connection);
        _watches.Remove(attachment.Connection);
        // A reply would move the client's zxid past changes that its watches have not reported.
        attachment.TakeResults();
        attachment.Direct.Announce();
        // The session's previous connection is about to release its watches, so the next attempt may fit.
        var isTransient = _attachments.OfSession(attachment.SessionId) is { } previous
            && _watches.BytesOf(previous.Connection) > 0;
        attachment.Session.Tell(
            isTransient ? new SessionDropped(DisconnectReason.NotServing) : new WatchesRefused(), Self);
    }

    private IEnumerable<SessionWatch> Find(FindWatches query)
    {
        var found = query.Path is not null ? _watches.Covering(query.Path)
            : _attachments.OfSession(query.Session) is { } session ? _watches.OfWatcher(session.Connection) : [];
        foreach (var (path, watcher, kinds) in found)
        {
            if (_attachments.TryGet((int)watcher, out var attachment))
                yield return new SessionWatch(attachment.SessionId, path, kinds);
        }
    }

    private WatchOfSession[] WatchesOnData()
    {
        var watches = new List<WatchOfSession>();
        foreach (var (path, watcher) in _watches.Of(WatchKind.Data | WatchKind.Persistent | WatchKind.Recursive))
        {
            if (_attachments.TryGet((int)watcher, out var attachment))
                watches.Add(new WatchOfSession(path, attachment.Connection, attachment.SessionId));
        }
        return [.. watches];
    }

    private void Forget()
    {
        _published.Tree = null;
        _published = new PublishedTree(_denyOpen, _metrics.BytesRead);
        _suspensions.DropAll();
        _attachments.Clear();
        _pins.Clear();
        ClearWaiting();
        _watches = new WatchTable(_watches.MaxBytes);
    }

    private void ClearWaiting()
    {
        _heldAnswers.Clear();
        _awaiting.Clear();
    }
}
