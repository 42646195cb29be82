using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Hosting;

/// <summary>Reads an actor system's view of its Akka cluster, without sending a message. Thread-safe.</summary>
internal sealed class AkkaClusterReader(ActorSystem system)
{
    private static readonly ConditionalWeakTable<ActorSystem, AkkaClusterReader> BySystem = [];

    private volatile Func<Member, bool> _isSilent = static _ => false;

    /// <summary>The latest evictions, the newest first. Only <c>zab server</c> lists them.</summary>
    public IReadOnlyList<EvictedNode> Evictions { get; set; } = [];

    /// <summary>True if this server has a cluster provider, but its settings let it join no cluster.</summary>
    public bool StaysOut { get; set; }

    public static AkkaClusterReader Of(ActorSystem system) => BySystem.GetValue(system, static key => new(key));

    /// <summary>
    /// Adds this server's own observations. Servers never accuse an application node, so the gossip calls the last
    /// one reachable after its crash.
    /// </summary>
    public void UseHeartbeats(Func<Member, bool> isSilent) => _isSilent = isSilent;

    /// <summary>Returns the members by address; none if this server is in no cluster.</summary>
    public AkkaMember[] Read()
    {
        if (((ExtendedActorSystem)system).Provider is not IClusterActorRefProvider) return [];
        if (Cluster.Cluster.Get(system) is not { IsTerminated: false, State: var state }) return [];
        return
        [
            .. state.Members.Select(member => new AkkaMember(
                $"{member.Address}",
                [.. member.Roles.Order(StringComparer.Ordinal)],
                $"{member.Status}",
                !state.Unreachable.Contains(member) && !_isSilent(member))),
        ];
    }

    /// <summary>Answers a client's <see cref="GetAkkaMembers"/>.</summary>
    public Reply Answer(ZabSettings settings, Identities who)
    {
        if (!SessionListing.IsAllowed(settings, who)) return new ErrorReply(ZabError.NoAuth);
        var entries = new JsonArray(
            [.. Read().Select(static member => member.ToJson()), .. Evictions.Select(static node => node.ToJson())]);
        return new PieceReply(Encoding.UTF8.GetBytes(entries.ToJsonString()), More: false);
    }

    /// <summary>Answers a client's <see cref="GetSeedNodes"/>.</summary>
    /// <param name="others">The addresses of the ensemble's other members.</param>
    public Reply ListSeedNodes(IEnumerable<Address> others) => GetSeedNodes.ToReply(
        ((ExtendedActorSystem)system).Provider is IClusterActorRefProvider provider && !StaysOut
            ? others.Prepend(provider.DefaultAddress)
            : []);
}
