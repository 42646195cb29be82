using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Hosting;

/// <summary>A node that the ensemble has evicted from the Akka cluster.</summary>
/// <param name="Record">Its address, and who has evicted it why. The evicting node has written these texts.</param>
/// <param name="At">The time of the eviction, by the leader's clock.</param>
internal sealed record EvictedNode(EvictionRecord Record, DateTimeOffset At)
{
    /// <summary>The most evictions that are listed.</summary>
    public const int MaxListed = 20;

    private const int MaxRecordLength = 4096;

    /// <summary>Returns the latest evictions in these folders, the newest first, whatever their ACLs.</summary>
    public static EvictedNode[] Read(ZnodeTree tree, IEnumerable<string> folders)
    {
        var superuser = ClientIdentities.AsSuper(Identities.None);
        var znodes =
            from folder in folders
            from name in (tree.Read(new GetChildren(folder), superuser) as ChildrenReply)?.Names ?? []
            where EvictionRecord.IsName(name)
            select tree.Read(new GetData($"{folder}/{name}"), superuser) as DataReply;
        var evictions =
            from znode in znodes
            where znode?.Data?.Length <= MaxRecordLength
            orderby znode.Stat.CreatedZxid descending
            let record = EvictionRecord.Parse(znode.Data)
            where record is not null
            select new EvictedNode(record, DateTimeOffset.FromUnixTimeMilliseconds(znode.Stat.CreatedTime));
        return [.. evictions.Take(MaxListed)];
    }

    /// <summary>Reads the evictions among the entries of a server's reply.</summary>
    public static EvictedNode[] Parse(byte[] json) =>
    [
        .. from entry in JsonNode.Parse(json)!.AsArray()
           let eviction = entry!["evicted"]
           where eviction is not null
           select new EvictedNode(
               new((string)entry["address"]!, (string)eviction["by"]!, (string)eviction["reason"]!),
               (DateTimeOffset)eviction["at"]!),
    ];

    /// <summary>Returns an entry of a server's reply: a member, with the eviction as a further field.</summary>
    public JsonObject ToJson()
    {
        var entry = new AkkaMember(Record.Node, [], "Evicted", IsReachable: false).ToJson();
        entry["evicted"] = new JsonObject { ["by"] = Record.By, ["at"] = At, ["reason"] = Record.Reason };
        return entry;
    }
}
