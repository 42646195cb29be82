using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Remoting;

/// <summary>What applications send to a server because it is a seed node of their Akka cluster.</summary>
internal static class SeedNodeTraffic
{
    private const int PubSub = 9, Metrics = 10, ReplicatedData = 11, Replicator = 12, Sharding = 13, Singleton = 14, Receptionist = 15;

    /// <summary>True for the messages of Akka's cluster tools, which go to every node unless a role restricts them.</summary>
    public static bool IsFromClusterTool(Payload message) =>
        message.Serializer is PubSub or Metrics or ReplicatedData or Replicator or Sharding or Singleton or Receptionist;

    /// <summary>
    /// Returns this server's address for an application's seed node check that used another one; null for any other message. The
    /// handshake has disclosed that address already, but Akka.Remote does not pass it on to actors.
    /// </summary>
    public static Envelope? Correction(Envelope refused, ConnectionEnds ends) =>
        refused is { Sender: { } sender, Content: { Serializer: SerializerId.Misc, Manifest: "ID" } }
        && Addresses.Below(ends.Self, refused.Recipient) is null
        && Addresses.Below(ends.Peer.ToString(), sender)?.Split('#')[0] == $"/system/{ClusterNames.SeedCheck}"
            ? new Envelope(sender, null, new Payload(SerializerId.Bytes, "", new Proto(Encoding.UTF8.GetBytes(ends.Self))))
            : null;
}
