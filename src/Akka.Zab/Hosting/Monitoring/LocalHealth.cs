using Akka.Actor;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Health;
using Akka.Zab.Journal;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Collects what a server knows of its own process, storage and upkeep. Thread-safe.</summary>
internal sealed class LocalHealth(
    ActorSystem system, ZabSettings settings, MemberArchives archives, PauseMonitor pauses, Func<bool> isOnlyWriter)
{
    private static readonly TimeSpan SlownessLifetime = TimeSpan.FromSeconds(10);
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly DateTimeOffset _started = Time.GetUtcNow();
    private readonly MissingFiles _missing = new(settings, system.Log, TailWatch.Of(system));
    private volatile IReadOnlyList<PeerEvent> _events = [];
    private volatile Slowness? _slowness;
    private volatile string? _damagedFiles;
    private volatile ServerWarning[]? _inMemory;
    private volatile bool _isDiskFull;
    private volatile ServerWarning[] _limits = [];
    private volatile string _formerAddresses = "";
    private Task _reading = Task.CompletedTask;

    public PauseMonitor.Pause? LastPause => NotablePause.Last(pauses.Latest(), _events, Time);

    /// <summary>The addresses of the other servers; null until the member's actors have started.</summary>
    public PeerDirectory? Peers { get; set; }

    /// <summary>The disk of the data folder, as last measured; null if that is unknown.</summary>
    public DiskSpace? DataDisk { get; private set; }

    /// <summary>Records how long the journal's writes take while they are slow; zero when that is over.</summary>
    public void OnSlowness(TimeSpan took) => _slowness = took > TimeSpan.Zero ? new(took, Time.GetTimestamp()) : null;

    /// <summary>Records the limits at which this server refuses work.</summary>
    public void OnLimits(ServerWarning[] limits) => _limits = limits;

    /// <summary>Looks at the disk in the background, because it may hang. One caller at a time.</summary>
    public void ReadDisk()
    {
        if (!_reading.IsCompleted) return;
        _reading = Task.Run(() =>
        {
            const long Full = 256 << 10;
            _missing.Check();
            var folder = DatabaseFiles.JournalOf(settings) is { } journal
                ? Path.GetDirectoryName(RealPath.OfDatabase(journal))!
                : settings.DataFolder;
            var journalDisk = DiskSpace.Of(folder);
            _isDiskFull = journalDisk?.Free < Full;
            DataDisk = folder == settings.DataFolder ? journalDisk : DiskSpace.Of(settings.DataFolder);
            _inMemory ??= DataInMemory.Find(settings) is { } warning ? [warning] : [];
            _damagedFiles = StorageRepair.LastSetAside(settings);
        });
    }

    public ServerState Describe(PeerStatus peer)
    {
        _events = peer.Events;
        _formerAddresses = Peers?.FormerAddressesIn(peer.Ensemble) ?? "";
        var ((storage, delay), pause) = (Storage(peer).Classify(), LastPause);
        var learners = new ServerSet([.. peer.Lags.Select(static lag => lag.Server)]);
        return new ServerState(peer.ServerId, peer.Ensemble)
        {
            Phase = peer switch
            {
                { Serving: true } => ServerPhase.Serving,
                { IsLoading: true } => ServerPhase.Loading,
                { Role: ServerRole.Following or ServerRole.Observing, Unanswered: false } => ServerPhase.CatchingUp,
                _ => ServerPhase.Looking,
            },
            Leader = peer.Leader,
            Epoch = peer.Epoch,
            Vote = peer.Vote,
            LeaderlessFor = peer.LeaderlessFor,
            Learners = learners,
            Copying = peer.Copying,
            // A server that catches up gets another tree, so its last comparison is out of date.
            Diverged = peer.Serving
                ? peer.Diverged.And(learners.Except(peer.Copying).Or(new ServerSet(peer.Leader)))
                : default,
            TreePercent = (int)(100.0 * peer.TreeBytes / peer.MaxTreeBytes),
            TreeRefuses = peer.TreeRefuses,
            Storage = storage,
            StorageDelay = delay,
            HasDatabase = settings.Journal.IsPostgres,
            Warnings = [.. Warnings().Select(static warning => warning.Title).Distinct()],
            Pause = pause?.Length ?? default,
            PausedAgo = pause is null ? null : Time.GetElapsedTime(pause.EndedAt),
            ReadmittedAgo = peer.ReadmittedAgo,
        };
    }

    public IEnumerable<ServerWarning> Warnings()
    {
        var (workers, ports) = (archives.Workers, TlsPorts.Of(system));
        var backups = workers.FirstOrDefault(static archive => archive.Settings.IsBackup);
        return new ServerCondition
        {
            BackupFailure = backups?.Health.Failure,
            HistoryFailure = workers.FirstOrDefault(static archive => !archive.Settings.IsBackup)?.Health.Failure,
            BackedUp = backups is null ? null : backups.Health.Newest ?? _started,
            BackupPeriod = backups?.Settings.Every ?? default,
            Certificates = [.. ports.OwnExpiry],
            Authorities = [.. ports.AuthorityExpiry],
            RefusedRenewals = [.. ports.Refusals],
            FormerZooKeeper = MigrationAlarm.Of(system).Text,
            DamagedFiles = _damagedFiles,
            FormerAddresses = _formerAddresses,
        }.Warnings(Time.GetUtcNow()).Concat(_missing.Warnings).Concat(_inMemory ?? []).Concat(_limits);
    }

    private StorageCondition Storage(PeerStatus peer) => new()
    {
        WasPaused = pauses.WithoutPauses(JournalHealth.StallLimit) < JournalHealth.StallLimit,
        Waiting = peer.JournalWaitsFor,
        MayCatchUp = peer.JournalStalledFor is null && peer.JournalWaitsFor <= settings.Peer.SyncTimeout,
        HasDatabase = settings.Journal.IsPostgres,
        IsLockOverdue = !isOnlyWriter(),
        IsDiskFull = _isDiskFull,
        SlowWrite = _slowness is { } slow && Time.GetElapsedTime(slow.At) < SlownessLifetime ? slow.Took : null,
    };

    private sealed record Slowness(TimeSpan Took, long At);
}
