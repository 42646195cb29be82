using System.Collections.Immutable;

namespace Akka.Zab.Protocol;

/// <summary>What a peer observed about a server.</summary>
internal enum PeerEventKind
{
    /// <summary>The peer started to serve clients under this leader.</summary>
    Serving,

    /// <summary>The leader became unreachable or silent without notice.</summary>
    LeaderLost,

    /// <summary>The leader announced that it shuts down.</summary>
    LeaderStopping,

    /// <summary>Service under this leader ended for another reason, such as a requested transfer.</summary>
    ServiceEnded,

    /// <summary>The connection to the server broke.</summary>
    Disconnected,

    /// <summary>The server was heard from again.</summary>
    Reconnected,
}

/// <summary>An observation of a peer.</summary>
/// <param name="At">The wall-clock time.</param>
/// <param name="Kind">What was observed.</param>
/// <param name="Server">The server that it concerns.</param>
/// <param name="Epoch">The epoch, when service starts.</param>
/// <param name="Successor">In a leadership transfer, the server that the leader named; otherwise 0.</param>
/// <param name="Reason">Why service ended.</param>
internal sealed record PeerEvent(DateTimeOffset At, PeerEventKind Kind, int Server, int Epoch = 0, int Successor = 0, string Reason = "");

/// <summary>Keeps a peer's latest observations for the console, whose polls cannot tell their causes or their order.</summary>
internal sealed class PeerEvents(Func<long> wallClock)
{
    private const int Capacity = 64;

    /// <summary>The observations, oldest first.</summary>
    public ImmutableList<PeerEvent> Latest { get; private set; } = [];

    public void Add(PeerEventKind kind, int server, int epoch = 0, int successor = 0, string reason = "") =>
        Latest = (Latest.Count < Capacity ? Latest : Latest.RemoveAt(0)).Add(
            new PeerEvent(DateTimeOffset.FromUnixTimeMilliseconds(wallClock()), kind, server, epoch, successor, reason));
}
