using Akka.Event;
using Akka.Zab.Replica;

namespace Akka.Zab.Protocol;

/// <summary>Owns whether this server serves clients, and tells its replica and its sessions of every change.</summary>
internal sealed class ServingState(PeerHost host, PeerEvents events, Func<PeerRole> role) : PeerComponent(host)
{
    private (TimeSpan At, string Reason)? withoutLeader;
    private TimeSpan? readmittedAt;

    public TimeSpan LeaderlessFor => Host.Now - withoutLeader?.At ?? TimeSpan.Zero;

    public TimeSpan? ReadmittedAgo => Host.Now - readmittedAt;

    /// <summary>Decides whether held connections resume.</summary>
    public ServicePeriods Periods { get; } = new(host.Context.Settings.HoldsConnections);

    public bool IsServing { get; private set; }

    /// <summary>Whether clients that accept it may read, while nobody is served.</summary>
    public bool IsReadOnly { get; private set; }

    /// <summary>Starts to measure the time without a leader. The first reason is kept.</summary>
    public void OnNoLeader(string reason) => withoutLeader ??= (Host.Now, reason);

    public void OnReadmitted() => readmittedAt = Host.Now;

    /// <summary>Starts to serve clients under a leader.</summary>
    /// <param name="settledAt">As <see cref="UpToDate.SettledAt"/>; null if the leader does not settle writes.</param>
    public void Start(long? settledAt) => Announce(true, Periods.Start(role().Epoch, settledAt));

    /// <summary>True if these writes may go to the leader. Their session submits them again if it is resumed.</summary>
    public bool Accepts(SubmitWrites writes) => IsServing && (writes.Period ?? Periods.Current) == Periods.Current;

    /// <summary>
    /// Says to the other actors of this server whether clients are served. Before anything else can be answered.
    /// </summary>
    public void Announce(bool serving, long? resumesAt = null, TimeSpan silence = default)
    {
        if (IsServing && !serving)
            Periods.Stop();
        IsServing = serving;
        IsReadOnly = false;
        Publish(new ServingChanged(role().Name, role().Leader, role().Epoch, serving)
        {
            Period = Periods.Current,
            Holds = !serving && Periods.Holds,
            ResumesAt = resumesAt,
            Silence = silence,
        });
        if (!serving || withoutLeader is not (var at, var reason))
            return;
        withoutLeader = null;
        events.Add(PeerEventKind.Serving, role().Leader, role().Epoch);
        Host.Metrics.Unavailable.Record(Host.Now - at);
        if (role().Name == ServerRole.Leading)
            Host.Metrics.LeaderUnavailable.Record(Host.Now - at);
        Log.Info(
            "Server {0}: serves after {1:0} ms without a leader: {2}", Self, (Host.Now - at).TotalMilliseconds, reason);
    }

    /// <summary>
    /// There is no leader to be found: who accepts it may read what this server knows to be committed. Ends with the
    /// role.
    /// </summary>
    public void AnnounceReadOnly()
    {
        Host.LogAttempt("serves read-only clients while it looks for a leader");
        IsReadOnly = true;
        Periods.Release();
        Publish(new ServingChanged(role().Name, role().Leader, role().Epoch, Serving: false)
        {
            ReadOnly = true,
            Period = Periods.Current,
        });
    }

    /// <summary>
    /// Disconnects clients first and admits them last, because a replica that is not serving forgets new sessions.
    /// </summary>
    private void Publish(ServingChanged changed)
    {
        var letsIn = changed.Serving || changed.ReadOnly;
        (letsIn ? Context.Replica : Context.Sessions).Tell(changed, Host.Me);
        (letsIn ? Context.Sessions : Context.Replica).Tell(changed, Host.Me);
    }
}
