using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Znodes;

/// <summary>Says when the servers delete a znode. Its stat does not reveal a container or a time to live.</summary>
internal static class Lifetime
{
    public static string Of(in Znode znode)
    {
        var stored = znode.Head.Unpack().Lifetime;
        return Of(znode.Stat, stored == HeadStat.Container, stored > 0 ? TimeSpan.FromMilliseconds(stored) : null);
    }

    public static string Of(PastZnode znode) => Of(znode.Stat, znode.Mode == CreateMode.Container, znode.TimeToLive);

    private static string Of(Stat stat, bool isContainer, TimeSpan? timeToLive) =>
        isContainer ? "Container: deleted with its data after its last child is deleted."
        : timeToLive is { } ttl ? $"TTL: deleted when it has no children and is unchanged for {Display.Duration(ttl)}."
        : stat.EphemeralOwner != 0 ? "Ephemeral: deleted when its owner's session ends."
        : "Persistent.";
}
