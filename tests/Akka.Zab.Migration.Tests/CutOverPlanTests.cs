using System.Text;
using Akka.Zab.Migration;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using static Akka.Zab.Migration.Tests.ScriptedLeader;
using static Akka.Zab.Testing.HandwrittenFiles;

namespace Akka.Zab.Migration.Tests;

/// <summary>
/// What new server 1 takes from the logs of three ZooKeeper servers, when the leader has sent it epoch 1 up to counter
/// 2.
/// </summary>
public sealed class CutOverPlanTests : IDisposable
{
    private static readonly ZooKeeperEnsemble _old =
        ZooKeeperEnsemble.Parse("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2", "a")!;

    private readonly List<HandwrittenFiles> _folders = [];
    private TreeCopy _copy = CopyAt(At(1, 2), Create(1, 2));
    private int _newVoters = 3;
    private FolderEvidence _evidence = new() { WasInUse = true };
    private long[] _stopped = [1, 2, 3];

    public void Dispose() => _folders.ForEach(folder => folder.Dispose());

    [Theory]
    [InlineData(3, new[] { 1 }, true)]
    [InlineData(3, new[] { 2, 3 }, true)]
    [InlineData(5, new[] { 1, 3 }, true)]
    [InlineData(3, new[] { 2 }, false)]
    [InlineData(3, new[] { 2, 2 }, false)]
    [InlineData(3, new[] { 2, 9 }, false)]
    [InlineData(5, new[] { 1 }, false)]
    [InlineData(1, new[] { 1 }, false)]
    public void The_logs_of_a_majority_are_enough_or_in_an_equal_ensemble_those_of_the_replaced_server(
        int voters, int[] ids, bool areEnough)
    {
        _newVoters = voters;

        var plan = Plan([.. ids.Select(id => Server(id, 1, Create(1, 1), Create(1, 2), Create(1, 3)))]);

        Assert.Equal(At(1, 3), Assert.Single(plan.Tail).LastZxid);
        Assert.Equal(areEnough, plan.Risks.Count == 0);
    }

    [Fact]
    public void The_logs_of_a_server_that_may_still_run_prove_nothing()
    {
        _stopped = [2, 3];

        Assert.Contains("server 1 do not count", Assert.Single(Plan(Server(1, 1, Create(1, 2))).Risks));
    }

    [Fact]
    public void Copies_from_an_earlier_stop_are_exposed_by_a_later_folder_of_one_server()
    {
        _evidence = new FolderEvidence { IsCopiedAfterStop = true };
        ZooKeeperSource[] copies = [Server(1, 1, Create(1, 2)), Server(2, 1, Create(1, 2))];

        Assert.Empty(Plan(copies).Risks);
        Assert.Contains("has written since", Plan([.. copies, Server(1, 1, Create(1, 2), Create(1, 3))]).Risks[0]);
    }

    [Fact]
    public void A_later_epoch_wins_over_a_longer_log()
    {
        var plan = Plan(Server(1, 1, Create(1, 2), Create(1, 3), Create(1, 4)), Server(2, 2, Create(1, 2), Create(1, 3)));

        Assert.Equal((2, At(1, 3)), (plan.CurrentEpoch, plan.Tail[^1].LastZxid));
    }

    [Fact]
    public void Proposals_that_a_later_leader_discarded_are_not_taken()
    {
        _copy = _copy with { Epoch = 2 };

        var plan = Plan(Server(1, 1, Create(1, 2), Create(1, 3)));

        Assert.Equal((2, 0, 0), (plan.CurrentEpoch, plan.Tail.Length, plan.Risks.Count));
    }

    [Theory]
    [InlineData(true, "", true, true)]
    [InlineData(null, "", false, false)]
    [InlineData(false, "configured grew", false, false)]
    [InlineData(false, "copied-after", true, false)]
    [InlineData(null, "grew", true, false)]
    [InlineData(null, "configured", true, false)]
    [InlineData(null, "configured grew", true, true)]
    [InlineData(null, "configured down", true, true)]
    [InlineData(null, "down", false, false)]
    public void Logs_count_only_with_evidence_that_they_are_final(bool? used, string seen, bool ifLevel, bool ifBehind)
    {
        _evidence = new FolderEvidence
        {
            WasInUse = used,
            IsConfiguredHere = seen.Contains("configured"),
            KeptUp = seen.Contains("grew"),
            WasAlwaysDown = seen.Contains("down"),
            IsCopiedAfterStop = seen.Contains("copied-after"),
        };

        Assert.Equal(ifLevel, Plan(Server(1, 1, Create(1, 2))).Risks is []);
        Assert.Equal(ifBehind, Plan(Server(1, 1, Create(1, 1)) with { IsInPlace = true }).Risks is []);
        Assert.Equal(ifBehind, Plan(Server(2, 1, Create(1, 1)), Server(3, 1, Create(1, 2))).Risks is []);
    }

    [Theory]
    [InlineData("aaaa", new[] { 1, 2, 3, 4 }, true)]
    [InlineData("abcd", new[] { 1, 2, 3, 4 }, false)]
    [InlineData("aaaa", new[] { 9, 9, 9, 9 }, false)]
    [InlineData("aaaaaa", new[] { 1, 2, 2, 4, 4, 6 }, false)]
    public void Only_a_log_that_grows_with_the_stream_has_kept_up(string files, int[] ends, bool keptUp)
    {
        var growth = default(LogPace);
        foreach (var (index, end) in ends.Index()) growth = growth.After($"{files[index]}", end, streamed: index + 1);

        Assert.Equal(keptUp, growth.KeptUp);
    }

    [Fact]
    public void Ephemerals_without_a_session_are_left_out_as_in_an_import_from_files()
    {
        _copy = TreeCopy.Of(new(StoredTree.Initial(), At(1, 0), null, 1), Ensemble.Unknown, [], new(null, default));
        var source = Server(1, 1, Record(At(1, 1), 1, "/orphan", "", OpenAcl, true, 1), Create(1, 2));

        var plan = Plan(source);

        Assert.True(plan.ReplacesCopy);
        Assert.Equal(TreeCopyTests.Hash(ZooKeeperReader.Read([source]).Tree), TreeCopyTests.Hash(plan.Committed));
    }

    [Fact]
    public void A_wrong_digest_and_a_late_reconfiguration_are_risks()
    {
        Assert.Contains("digest", Assert.Single(Plan(Server(1, 1, [.. Create(1, 3), 2, 123L], Record(At(1, 4), -1, -5))).Risks));
        Assert.Contains("reconfigured", Assert.Single(Plan(Server(1, 1, Record(At(1, 3), 16, "/zookeeper/config", "", -1))).Risks));
    }

    [Fact]
    public void Logs_with_a_gap_or_of_another_ensemble_are_refused()
    {
        var caughtUpBySnapshot = Server(1, 2, Create(1, 2), Create(2, 1));
        _folders[^1].Write("snapshot.100000009", []);

        Assert.Contains("up to this snapshot", Refusal(caughtUpBySnapshot));
        Assert.Contains("0x100000004 follows 0x100000002", Refusal(Server(1, 1, Create(1, 4))));
        Assert.Contains("is missing", Refusal(Server(1, 2, Create(2, 1))));
        Assert.Contains("another ensemble", Refusal(Server(1, 1, Create(1, 1), [8L, .. Create(1, 2)[1..]])));

        string Refusal(ZooKeeperSource source) => Assert.Throws<ZooKeeperDataException>(() => Plan(source)).Message;
    }

    [Fact]
    public void A_copy_from_a_leader_without_writes_gets_the_zxid_of_its_last_transaction()
    {
        _copy = CopyAt(At(2, 0), null);

        var plan = Plan(Server(1, 2, Create(1, 1), Create(1, 2)));

        Assert.Equal((At(1, 2), 2, 0), (plan.Committed.LastZxid, plan.CurrentEpoch, plan.Risks.Count));
    }

    private static TreeCopy CopyAt(long zxid, object[]? last) =>
        new(
            new ZnodeTree(ZnodeTree.Empty.State with { LastZxid = zxid }), default,
            last is null ? null : LogRecordParser.Parse(Encode(last)), null);

    private ZooKeeperSource Server(int id, int epoch, params object[][] records)
    {
        var files = new HandwrittenFiles();
        _folders.Add(files);
        files.Write("myid", Encoding.UTF8.GetBytes($"0{id}\r\n"));
        files.Write("currentEpoch", Encoding.UTF8.GetBytes($"{epoch}"));
        files.Log(records);
        return ZooKeeperSource.Resolve(files.Folder);
    }

    private CutOverPlan Plan(params ZooKeeperSource[] sources)
    {
        var next = new Ensemble(
            [.. Enumerable.Range(1, _newVoters)
                .Select(id => new Member(id, MemberRole.Participant) { Host = "h", Port = id })]);
        var tails = sources.Select(one => LogTail.Read(one, _copy, default) with { Finality = _evidence.Finality });
        return CutOverPlan.Of(_copy, [.. tails], new LogCoverage(_old, next, 1), _stopped);
    }
}
