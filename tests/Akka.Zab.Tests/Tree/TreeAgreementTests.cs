using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>A tree is the same however a server came by it, including the indexes that no snapshot stores.</summary>
public sealed class TreeAgreementTests
{
    private static readonly string[] Goals =
    [
        nameof(CreateMode.PersistentWithTtl), nameof(CreateMode.PersistentSequentialWithTtl),
        nameof(CreateMode.Container), "expired TTL", "expired container", "quota created", "quota changed",
        "quota deleted", "quota exceeded", "subtree deleted", "ephemerals closed", "counter near overflow",
        nameof(SetAcl), nameof(RaiseSequence), nameof(RaiseVersion), nameof(CheckAbsent), nameof(CheckUnchanged),
        nameof(CheckAccess), nameof(CheckQuota),
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_leader_a_replica_and_a_reloaded_snapshot_agree(bool hasOptions)
    {
        var rules = new TreeRules { TimeToLive = true, EnforceQuota = hasOptions, InheritAcl = hasOptions };
        var seen = new HashSet<string>();
        Generators.Holds(Generators.ExtendedRuns, run =>
        {
            var leader = new Edits { Rules = rules };
            var (replica, restarted, sent) = (ZnodeTree.Empty, ZnodeTree.Empty, 0);
            foreach (var requests in run.Chunk(16))
            {
                foreach (var (request, session) in requests)
                    seen.UnionWith(Ask(leader, request, session));
                var txns = ThroughCodec(leader.Log[sent..]);
                sent = leader.Log.Count;
                var expected = Describe(leader.Tree);

                replica = Apply(replica, txns);
                Assert.Equal(expected, Describe(replica));
                Assert.Equal(expected, Describe(Apply(restarted, txns)));
                Assert.Equal(expected, Describe(SnapshotTests.Read(SnapshotCodec.Write(leader.Tree))));
                restarted = SnapshotTests.Read(SnapshotPartsTests.Whole(replica));
                Assert.Equal(expected, Describe(restarted));
            }
        });

        Assert.Empty(Goals.Except(seen));
    }

    /// <summary>Runs a request, and returns the goals that it has reached.</summary>
    private static List<string> Ask(Edits leader, WriteRequest request, long session)
    {
        if (request is Multi multi)
            request = new Multi([.. multi.Operations.Select(operation => WithStat(leader.Edit, operation))]);
        var isContainer = request is Reap reap && PathRules.IsValid(reap.Path)
            && leader.Edit.TryGet(reap.Path, out var znode) && znode.Head.Unpack().Lifetime == HeadStat.Container;
        var (zxid, quotas) = (leader.Zxid, leader.Edit.Glance().State.Quotas.Count);
        leader.OverQuota.Clear();
        leader.Ask(request, session);
        if (leader.Zxid == zxid)
            return [];

        var state = leader.Edit.Glance().State;
        List<string> goals = (request, leader.Log[^1].Body) switch
        {
            (Multi done, _) => [.. done.Operations.Select(operation => operation.GetType().Name)],
            (Create, _) when state.Quotas.Count > quotas => ["quota created"],
            (Create create, _) => [create.Mode.ToString()],
            (SetData set, _) when QuotaRules.IsLimits(set.Path, out _) => ["quota changed"],
            (Reap, _) => [isContainer ? "expired container" : "expired TTL"],
            (DeleteTree, _) when state.Quotas.Count < quotas => ["quota deleted"],
            (DeleteTree, MultiTxn) => ["subtree deleted"],
            (_, CloseSessionTxn { Ephemerals.Length: > 0 }) => ["ephemerals closed"],
            _ => [],
        };
        if (leader.OverQuota.Count > 0)
            goals.Add("quota exceeded");
        if (state.NearOverflow.Count > 0)
            goals.Add("counter near overflow");
        return goals;
    }

    private static WriteRequest WithStat(TreeEdit tree, WriteRequest operation) =>
        operation is CheckUnchanged check && PathRules.IsValid(check.Path) && tree.TryGet(check.Path, out var znode)
            ? check with { Stat = znode.Stat }
            : operation;

    private static LoggedTxn[] ThroughCodec(List<LoggedTxn> txns)
    {
        var encoder = new BatchEncoder();
        foreach (var txn in txns)
            encoder.Add(txn);
        return txns.Count == 0 ? [] : TxnCodec.Decode(encoder.Finish());
    }

    private static ZnodeTree Apply(ZnodeTree tree, LoggedTxn[] txns)
    {
        var edit = tree.Edit([], []);
        foreach (var txn in txns)
            edit.ApplyUnanswered(txn);
        return edit.Commit();
    }

    private static List<string> Describe(ZnodeTree tree)
    {
        var state = tree.State;
        List<string> lines =
        [
            $"zxid {state.LastZxid}", $"znodes {state.Count}", $"ephemerals {state.EphemeralCount}",
            $"data bytes {state.DataBytes}", $"znode bytes {state.ZnodeBytes}", $"ACL bytes {state.Acls.Bytes}",
        ];
        foreach (var (id, _) in tree.Sessions)
            lines.Add($"session {id}: {string.Join(' ', tree.EphemeralsOf(id))}");
        foreach (var entry in state.WithLifetime)
            lines.Add($"lifetime {entry.Path}");
        foreach (var entry in state.NearOverflow)
            lines.Add($"near overflow {entry.Path}");
        foreach (var quota in state.Quotas)
            lines.Add($"quota {quota.Path}: {quota.Limits} {quota.Usage}");

        // The hasher does not depend on the snapshot format, so it also sees what a snapshot would lose.
        using var hasher = new TreeHasher(tree);
        var hash = hasher.Step();
        while (hash is null)
            hash = hasher.Step();
        return [.. lines, $"hash {hash}", $"digest {tree.Digest()}"];
    }
}
