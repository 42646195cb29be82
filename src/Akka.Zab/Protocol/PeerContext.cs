using Akka.Actor;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Metrics;

namespace Akka.Zab.Protocol;

/// <summary>Where the peers of the other servers are.</summary>
internal interface IPeerDirectory
{
    /// <summary>The peer actor of a server of the ensemble, whether it runs or not.</summary>
    ICanTell Peer(int server);

    /// <summary>The route for all messages of a new link. It may send <see cref="RouteEnded"/>.</summary>
    /// <param name="peer">The other server's peer.</param>
    /// <param name="self">This server's peer.</param>
    IActorRef RouteTo(IActorRef peer, IActorRef self) => peer;

    /// <summary>Members whose ids are not known, to ask who the others are; empty for a server that knows.</summary>
    IReadOnlyList<ICanTell> Seeds => [];

    /// <summary>
    /// Where else servers may be: the settings and the configuration have them at different addresses, and either may be
    /// the older one.
    /// </summary>
    IEnumerable<ICanTell> Elsewhere => [];

    /// <summary>Whether a server is at another of its addresses than was thought; it is there from now on.</summary>
    bool HasFound(int server, IActorRef peer) => false;

    /// <summary>True if a server's bytes are unread, or a part of its frame has arrived within this time.</summary>
    bool IsReceiving(int server, TimeSpan within) => false;

    /// <summary>Reports the last stored configuration at a start, before the earlier ones are replayed.</summary>
    void OnRecovered(Ensemble latest)
    {
    }

    /// <summary>
    /// Allows the addresses that a new proposal brings in. Replays and hints do not count: they may predate a move.
    /// </summary>
    void OnProposed(Ensemble before, Ensemble after)
    {
    }

    /// <summary>Logs, once, the addresses of a configuration that this server does not contact.</summary>
    void WarnOfFormerAddresses(Ensemble ensemble)
    {
    }

    /// <summary>The addresses of these servers are those of this configuration from now on.</summary>
    void Update(Ensemble ensemble)
    {
    }
}

/// <summary>Everything that a peer needs of the world.</summary>
internal sealed class PeerContext
{
    /// <summary>The own server's id.</summary>
    public required int Self { get; init; }

    /// <summary>
    /// The servers as the settings have them, the own one among them; <see cref="Ensemble.Unknown"/> for a server that
    /// is to join an ensemble that runs. What the ensemble is, <see cref="Membership"/> knows.
    /// </summary>
    public required Ensemble Ensemble { get; init; }

    /// <summary>
    /// Whether the ensemble may be changed while it runs; if not, <see cref="Ensemble"/> is what it is.
    /// </summary>
    public bool Reconfigurable { get; init; }

    /// <summary>The other servers' peers.</summary>
    public required IPeerDirectory Directory { get; init; }

    /// <summary>The journal; see HistoryMessages.cs.</summary>
    public required IActorRef History { get; init; }

    /// <summary>The committed tree.</summary>
    public required IActorRef Replica { get; init; }

    /// <summary>The session registry.</summary>
    public required IActorRef Sessions { get; init; }

    /// <summary>The server's data folder, for error messages.</summary>
    public string DataFolder { get; init; } = "";

    /// <summary>The largest frame that this actor system takes, in bytes.</summary>
    public int Frame { get; init; } = FrameSize.Least;

    /// <summary>The secrets with which servers authenticate each other.</summary>
    public ServerSecrets Secrets { get; init; } = ServerSecrets.None;

    public required PeerSettings Settings { get; init; }

    /// <summary>What is told of elections, proposals and commits.</summary>
    public MemberMetrics Metrics { get; init; } = MemberMetrics.None;

    /// <summary>Called with the address of each server that sends its vote while it is looking for a leader.</summary>
    public Action<Address>? OnVote { get; init; }

    /// <summary>The monotonic and the wall clock; those of the actor system's scheduler if it is null.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The timers of the <see cref="HeartbeatRepeater"/>; null where work takes no time.</summary>
    public TimeProvider? RepeaterTime { get; init; }

    /// <inheritdoc cref="History.JournalStores.IsOnlyWriter"/>
    public required Func<bool> IsOnlyWriter { get; init; }

    /// <summary>Describes a database that was deleted or replaced since it was opened; else returns null.</summary>
    public required Func<string?> FindMissingDatabase { get; init; }

    /// <summary>For the ids of links.</summary>
    public required Random Random { get; init; }
}
