using Akka.Actor;

namespace Akka.Zab.Remoting;

/// <summary>What is known of the process at the other end of a connection.</summary>
internal enum Trust
{
    /// <summary>Nothing: it only claims an address.</summary>
    None,

    /// <summary>It listens at its address.</summary>
    Address,

    /// <summary>It listens at its address, and has the ensemble's secret if there is one.</summary>
    Server,
}

/// <summary>Whether a message may be received, and from whom.</summary>
/// <param name="Needs">The least that the peer must have proved.</param>
/// <param name="Refusal">Why no peer may send it; null if one may.</param>
internal readonly record struct Verdict(Trust Needs, string? Refusal = null)
{
    public static Verdict Refuse(string reason) => new(Trust.None, reason);
}

/// <summary>The two ends of a connection.</summary>
/// <param name="Self">The address of this actor system, as it appears in paths.</param>
/// <param name="Peer">The address that was dialled or claimed.</param>
/// <param name="IsServer">Whether an address belongs to a server of the ensemble, including this one.</param>
internal sealed record ConnectionEnds(string Self, Address Peer, Func<Address, bool> IsServer)
{
    private readonly string _peer = Peer.ToString();

    /// <summary>Whether a path names an actor of the peer.</summary>
    public bool IsPeers(string path) => Addresses.Below(_peer, path) is not null;
}

/// <summary>Checks a message before it is deserialized.</summary>
/// <exception cref="InvalidDataException">The message is malformed.</exception>
internal delegate Verdict MessageFilter(Envelope envelope, ConnectionEnds ends);
