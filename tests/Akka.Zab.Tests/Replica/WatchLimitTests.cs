using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Replica;

public class WatchLimitTests : ActorTest
{
    private const int Limit = 1 << 20;
    private static readonly ErrorReply Refusal = new(ZabError.SystemError);

    public static TheoryData<string> Kinds => ["data", "exists", "children", "persistent", "recursive", "resumed"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Every_kind_of_watch_is_refused_at_the_limit_and_fits_when_a_connection_has_ended(string kind)
    {
        ReadRequest request = kind switch
        {
            "data" => new GetData("/", Watch: true),
            "exists" => new Exists("/missing", Watch: true),
            "children" => new GetChildren("/", Watch: true),
            "persistent" => new AddWatch("/", AddWatchMode.Persistent),
            "recursive" => new AddWatch("/", AddWatchMode.PersistentRecursive),
            _ => new ResumeWatch("/", AddWatchMode.Persistent, 0),
        };
        // Exactly one watch fits.
        var replica = Sys.ActorOf(ReplicaActor.Props(new TreeRules { MaxWatchBytes = 300 }));
        var (first, second) = (Attach(replica, 1), Attach(replica, 2));
        Submit(replica, 1, new Exists("/a", Watch: true));
        first.ExpectMsg<SessionResults>();

        Submit(replica, 2, request, new GetData("/"));
        var results = second.ExpectMsg<SessionResults>().Results;
        Assert.Equal(Refusal, results[0].Content);
        Assert.IsType<DataReply>(results[1].Content);
        Assert.Equal((1, 212, 1), Status(replica));

        replica.Tell(new DetachSession(1));
        Submit(replica, 2, request);
        Assert.NotEqual(Refusal, Assert.Single(second.ExpectMsg<SessionResults>().Results).Content);
        Assert.Equal(1, Status(replica).Watches);
    }

    [Fact]
    public void A_client_whose_watches_cannot_be_restored_is_disconnected_without_a_reply()
    {
        var replica = Sys.ActorOf(ReplicaActor.Props(new TreeRules { MaxWatchBytes = 300 }));
        var client = Attach(replica, 1);

        Submit(replica, 1, new SetWatches(0, ["/gone"], ["/a", "/b"], []), new Exists("/c", Watch: true));

        client.ExpectMsg<WatchesRefused>();
        replica.Tell(new GetTree(), client);
        client.ExpectMsg<TreeSnapshot>();
        Assert.Equal((0, 0, 1), Status(replica));
    }

    [Fact]
    public void A_restore_that_competes_with_the_previous_connection_does_not_count_against_the_session()
    {
        var replica = Sys.ActorOf(ReplicaActor.Props(new TreeRules { MaxWatchBytes = 250 }));
        Attach(replica, 1);
        Submit(replica, 1, new Exists("/a", Watch: true));
        replica.Tell(new AttachSession(2, 1, TestActor, Identities.None));
        ExpectMsg<SessionAttached>();

        Submit(replica, 2, new SetWatches(0, [], ["/a"], []));

        ExpectMsg<SessionDropped>();
    }

    [Theory]
    [InlineData(10)]
    [InlineData(10_000)]
    public void A_greedy_connection_leaves_room_and_can_restore_its_watches_beside_others(int pathLength)
    {
        var table = new WatchTable(Limit);

        var taken = Fill(table, 1, pathLength);

        Assert.InRange(table.Bytes, Limit * 0.6, Limit * 2.0 / 3);
        Assert.True(table.Add(WatchKind.Children, PathOf(1, 0, pathLength), 1));
        Assert.InRange(Fill(table, 2, 10), 500, 1000);
        table.Remove(1);
        for (var i = 0; i < taken; i++)
            Assert.True(table.Add(WatchKind.Data, PathOf(1, i, pathLength), 3, isRestored: true));
    }

    [Fact]
    public void Many_greedy_connections_stay_within_the_limit_and_leave_room_for_a_lock()
    {
        var table = new WatchTable(16 * Limit);

        for (var connection = 1; connection <= 20; connection++) Fill(table, connection, 10);
        Assert.True(table.Add(WatchKind.Data, "/lock/predecessor", 0));
        for (var connection = 21; connection <= 100; connection++) Fill(table, connection, 10);

        Assert.InRange(table.Bytes, 15 * Limit, 16 * Limit);
    }

    [Fact]
    public void Watches_keep_their_order_when_the_table_shrinks_and_free_their_memory_when_they_fire()
    {
        var table = new WatchTable(32 * Limit);
        table.Add(WatchKind.Data, "/a", 3);
        Assert.True(Fill(table, 1, 10) > 64 * 1024);
        table.Add(WatchKind.Persistent, "/a", 2);
        table.Add(WatchKind.Data, "/a", 4);
        table.Add(WatchKind.Data, "/b", 4);
        table.Remove(1);

        table.Trim();

        Assert.Equal(["/a", "/b"], table.OfWatcher(4).Select(watch => watch.Path).Order());
        var fired = new List<FiredWatch>();
        foreach (var path in (string[])["/a", "/b"])
            table.Fire(new LoggedTxn(new TxnHeader(1, 0, 0, 0), new SetDataTxn(path, [], 1)), fired);
        Assert.Equal([3, 2, 4, 4], fired.Select(watch => watch.Watcher));
        Assert.True(table.Remove(WatchKind.Persistent, "/a", 2));
        Assert.Equal((0, 0), (table.Count, table.Bytes));
    }

    private static string PathOf(int connection, int number, int length) =>
        $"/{connection}/{number}-".PadRight(length, 'x');

    private static int Fill(WatchTable table, int connection, int pathLength)
    {
        var count = 0;
        while (table.Add(WatchKind.Data, PathOf(connection, count, pathLength), connection)) count++;
        return count;
    }

    private static void Submit(IActorRef replica, int connection, params ReadRequest[] reads) => replica.Tell(
        new SubmitReads(connection, [.. reads.Select((read, i) => new NumberedRead(i + 1, 0, read))]));

    private TestProbe Attach(IActorRef replica, int connection)
    {
        var probe = CreateTestProbe();
        replica.Tell(new AttachSession(connection, connection, probe, Identities.None));
        probe.ExpectMsg<SessionAttached>();
        return probe;
    }

    private (long Watches, long Bytes, long Refused) Status(IActorRef replica)
    {
        replica.Tell(new GetReplicaStatus(), TestActor);
        var status = ExpectMsg<ReplicaStatus>();
        return (status.Watches, status.WatchBytes, status.RefusedWatches);
    }
}
