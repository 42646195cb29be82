using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>Finds two application clusters that run at the same time, and decides which one continues.</summary>
internal sealed class ClusterArbiter
{
    /// <summary>The znode with the uids of the nodes that have won the last conflict.</summary>
    public const string Record = "/zookeeper/akka-cluster";

    const int MaxNodes = 4096;

    readonly Dictionary<Address, (HashSet<int> Nodes, TimeSpan At, Evidence Conflict)> _reports = [];

    /// <summary>Returns the write that the conflict needs, or else whether the reporting cluster has lost it.</summary>
    /// <param name="reporting">The nodes of the cluster that has reported.</param>
    /// <param name="rivals">Those of the other clusters.</param>
    /// <param name="own">The members of this server's cluster.</param>
    /// <param name="tree">The committed tree.</param>
    public static (WriteRequest? Write, bool HasLost) Decide(int[] reporting, int[][] rivals, int[] own, ZnodeTree tree)
    {
        var stored = tree.Read(new GetData(Record)) as DataReply;
        var recorded = Encoding.UTF8.GetString(stored?.Data ?? []).Split(',').ToHashSet();
        var isRivalRecorded = rivals.Any(rival => recorded.Overlaps(Names(rival)));
        if (isRivalRecorded != recorded.Overlaps(Names(reporting))) return (null, isRivalRecorded);
        var winner = rivals.Append(reporting).MaxBy(nodes => (nodes.Length, nodes.Intersect(own).Any()))!;
        var data = Encoding.UTF8.GetBytes(string.Join(',', Names(winner)));
        if (stored is null) return (new Create(Record, data, Acl.ReadOnly), false);
        return (new SetData(Record, data, stored.Stat.Version), false);
    }

    /// <summary>Records a node's report, and returns the clusters whose reports keep alternating with it.</summary>
    public int[][] FindRivals(Address node, int[] nodes, TimeSpan now)
    {
        foreach (var (silent, _) in _reports.Where(report => now - report.Value.At >= Evidence.Period))
            _reports.Remove(silent);
        var isKnown = _reports.Remove(node, out var last);
        if (nodes.Length == 0 || _reports.Count >= MaxNodes) return [];
        _reports[node] = ([.. nodes], now, isKnown ? last.Conflict : new Evidence());
        int[][] rivals =
        [
            .. _reports.Values.Where(other => other.At > last.At && !other.Nodes.Overlaps(nodes))
                .DistinctBy(other => other.Nodes.Min()).Select(other => other.Nodes.ToArray()),
        ];
        return isKnown && rivals.Length > 0 && last.Conflict.Add(now) ? rivals : [];
    }

    static IEnumerable<string> Names(int[] uids) => uids.Select(uid => uid.ToString(CultureInfo.InvariantCulture));
}
