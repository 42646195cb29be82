using System.Text.Json.Nodes;

namespace Akka.Zab.Hosting;

/// <summary>A member of the Akka cluster, as one server sees it.</summary>
/// <param name="Address">The address of its actor system.</param>
/// <param name="Roles">Its roles, which the node chooses itself.</param>
/// <param name="Status">The name of its <see cref="Cluster.MemberStatus"/>.</param>
/// <param name="IsReachable">False if the cluster or this server misses its heartbeats.</param>
internal sealed record AkkaMember(string Address, IReadOnlyList<string> Roles, string Status, bool IsReachable)
{
    /// <summary>Returns the JSON of both the client port and <c>zab members --akka --json</c>.</summary>
    public static JsonArray ToJson(IEnumerable<AkkaMember> members) =>
        new([.. members.Select(static member => new JsonObject
        {
            ["address"] = member.Address,
            ["roles"] = new JsonArray([.. member.Roles.Select(static role => (JsonNode)role)]),
            ["status"] = member.Status,
            ["reachable"] = member.IsReachable,
        })]);

    /// <summary>Reads the result of <see cref="ToJson"/>.</summary>
    public static AkkaMember[] Parse(byte[] json) =>
    [
        .. JsonNode.Parse(json)!.AsArray().Select(static member => new AkkaMember(
            (string)member!["address"]!,
            [.. member["roles"]!.AsArray().Select(static role => (string)role!)],
            (string)member["status"]!,
            (bool)member["reachable"]!)),
    ];
}
