using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>The epoch and the tree with which a restored ensemble starts.</summary>
public class ForcedRecoveryTests
{
    private const long Session = 7;
    private static readonly long Now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

    private static readonly ZnodeTree Backup = TreeConflictTests.After(
        ZnodeTree.Empty, 1,
        new OpenSessionTxn(new byte[16], 10_000),
        new ReconfigTxn("server.1=old:1:2:participant\nversion=100000002"u8.ToArray()),
        new CreateTxn("/queue", [1], Acl.Open, 0, 1),
        new CreateTxn("/queue/lock", [], Acl.Open, Session, 5),
        new CreateTxn("/empty", [2], Acl.Open, 0, 2),
        new CreateTxn("/container", [], Acl.Open, 0, 3, HeadStat.Container));

    [Fact]
    public void A_later_restore_continues_above_an_earlier_one_whichever_backup_it_uses()
    {
        const int elections = 59;
        var first = EpochClock.Skip(accepted: 900, Now, jump: null);
        Assert.True(first > 100_000_000);
        Assert.All(new[] { 0, 900, (int)first + 1 }, backup =>
            Assert.True(EpochClock.Skip(backup, Now + 60_000, null) > first + elections));
    }

    [Fact]
    public void A_clock_that_is_behind_the_data_still_gives_a_jump() =>
        Assert.Equal(5 + EpochClock.FallbackJump, EpochClock.Skip(5, unixMs: 0, jump: null));

    [Fact]
    public void An_empty_server_accepts_the_largest_jump_with_a_clock_that_is_a_month_slow()
    {
        var invitation = new LeaderInfo(1, 1, ProtocolVersion.Current, EpochClock.Limit(Now) + 1);
        Assert.Null(MessageCheck.WhyNot(invitation, 1, EpochClock.At(Now - (31 * 86_400_000L)), 0));
    }

    [Fact]
    public void A_recovered_tree_has_no_sessions_and_can_follow_its_backup()
    {
        var tree = ForcedRecovery.Restart(Backup, 100, Now, configured: null, reconfigurable: true);

        Assert.Equal((Zxid.Of(100, 0), 0, 0L, Backup.Count - 1), (tree.LastZxid, tree.SessionCount, tree.EphemeralCount, tree.Count));
        Assert.Equal("old", Membership.Recorded(tree)!.Members[0].Host);
        Assert.Null(TreeConflict.Find(Backup, tree));
    }

    [Theory]
    [InlineData("new")]
    [InlineData("")]
    public void The_settings_replace_the_stored_members(string host)
    {
        var configured = new Ensemble([new Member(2, MemberRole.Participant) { Host = host, Port = host.Length, ElectionPort = 9 }]);

        var members = Membership.Recorded(ForcedRecovery.Restart(Backup, 100, Now, configured, reconfigurable: true))?.Members;

        Assert.Equal(host, members?.Single().Host ?? "");
    }

    [Fact]
    public void Sequence_numbers_are_skipped_below_every_znode_that_can_have_children()
    {
        var reader = new SnapshotReader();
        foreach (var chunk in ForcedRecovery.SkipSequenceNumbers(Backup, 1000)) reader.Add(chunk);
        var tree = reader.Finish();

        string[] paths = ["/", "/queue", "/empty", "/container", "/queue/lock", "/zookeeper"];
        Assert.Equal([1003, 1005, 1000, 0, 0, 0], paths.Select(path => (Find(tree, path).Body as Parent)?.Creations ?? 0));
        Assert.All(paths, path => Assert.Equal(Find(Backup, path).Data, Find(tree, path).Data));
        Assert.All(
            paths,
            path => Assert.Equal(
                Find(Backup, path).Stat with { ChildrenVersion = 0 },
                Find(tree, path).Stat with { ChildrenVersion = 0 }));
        Assert.Equal(["/queue/lock"], tree.EphemeralsOf(Session));
    }

    [Fact]
    public void A_sequence_number_never_wraps_around_by_a_jump() => Assert.Contains(
        "/queue is 5", Assert.Throws<OverflowException>(() => ForcedRecovery.SkipSequenceNumbers(Backup, int.MaxValue - 4)).Message);

    [Fact]
    public void By_default_only_the_counters_of_parents_jump()
    {
        var tree = ForcedRecovery.SkipLostNumbers(Backup, unixMs: 61_000);

        string[] paths = ["/", "/queue", "/empty", "/container", "/zookeeper"];
        Assert.Equal(
            [1_006_003, 1_006_005, 0, 0, 0], paths.Select(path => (Find(tree, path).Body as Parent)?.Creations ?? 0));
        Assert.All(paths, path => Assert.Equal(
            Find(Backup, path).Stat with { ChildrenVersion = 0 }, Find(tree, path).Stat with { ChildrenVersion = 0 }));
        Assert.Equal(Backup.LastZxid, tree.LastZxid);
    }

    [Theory, InlineData(0, 6000), InlineData(6, 6000), InlineData(30, 60), InlineData(1000, 60)]
    public void A_restore_a_minute_later_skips_further(int ageInDays, int further)
    {
        var ageMs = ageInDays * 86_400_000L;

        Assert.Equal(further, SequenceJump.After(5, ageMs + 60_000) - SequenceJump.After(5, ageMs));
    }

    [Fact]
    public void The_default_jump_leaves_most_numbers() =>
        Assert.Equal(int.MaxValue - 700, SequenceJump.After(int.MaxValue - 800, ageMs: long.MaxValue));

    private static Znode Find(ZnodeTree tree, string path) =>
        tree.TryGet(path, out var znode) ? znode : throw new KeyNotFoundException(path);
}
