using System.Text.Json.Nodes;

namespace Akka.Zab.Hosting;

/// <summary>A member of the Akka cluster, as one server sees it.</summary>
/// <param name="Address">The address of its actor system.</param>
/// <param name="Roles">Its roles, which the node chooses itself.</param>
/// <param name="Status">The name of its <see cref="Cluster.MemberStatus"/>.</param>
/// <param name="IsReachable">False if the cluster or this server misses its heartbeats.</param>
internal sealed record AkkaMember(string Address, IReadOnlyList<string> Roles, string Status, bool IsReachable)
{
    /// <summary>Reads the members among the entries of a server's reply.</summary>
    public static AkkaMember[] Parse(byte[] json) =>
    [
        .. JsonNode.Parse(json)!.AsArray().Where(static entry => entry!["evicted"] is null)
            .Select(static member => new AkkaMember(
                (string)member!["address"]!,
                [.. member["roles"]!.AsArray().Select(static role => (string)role!)],
                (string)member["status"]!,
                (bool)member["reachable"]!)),
    ];

    /// <summary>Returns an entry of both a server's reply and <c>zab members --akka --json</c>.</summary>
    public JsonObject ToJson() => new()
    {
        ["address"] = Address,
        ["roles"] = new JsonArray([.. Roles.Select(static role => (JsonNode)role)]),
        ["status"] = Status,
        ["reachable"] = IsReachable,
    };
}
