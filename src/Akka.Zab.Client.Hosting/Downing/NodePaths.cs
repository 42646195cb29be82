using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>The paths of the nodes' znodes.</summary>
/// <remarks>
/// They are siblings of the leases, so they need no further permission: a folder of their own would get the default ACL
/// of whichever node came first. No lease has such a name, because theirs are escaped.
/// </remarks>
/// <param name="Folder">The parent of the leases.</param>
internal sealed record NodePaths(string Folder)
{
    public static string NameOf(UniqueAddress node) => $"{node.Address.HostPort()}#{node.Uid}";

    /// <summary>Reads the result of <see cref="NameOf"/>; null if the text is malformed.</summary>
    public static UniqueAddress? Parse(string name, string protocol) =>
        name.Split('#') is [var hostPort, var number] && Address.TryParse($"{protocol}://{hostPort}", out var address)
        && int.TryParse(number, CultureInfo.InvariantCulture, out var uid)
            ? new UniqueAddress(address, uid)
            : null;

    /// <summary>The ephemeral znode in the node's ordinary session.</summary>
    public string PresenceOf(UniqueAddress node) => Paths.Child(Folder, $"node@{NameOf(node)}");

    /// <summary>The ephemeral znode in its short session.</summary>
    public string PermitOf(UniqueAddress node) => Paths.Child(Folder, $"permit@{NameOf(node)}");

    public string RecordOf(UniqueAddress node) => Paths.Child(Folder, EvictionRecord.Prefix + NameOf(node));

    /// <summary>The ephemeral znode that names the node on whose permit a session's fenced holds depend.</summary>
    public string MarkerOf(long sessionId) => Paths.Child(Folder, $"fenced@{sessionId:x}");
}
