using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Replica;

/// <summary>Expensive reads let commits and other connections pass, but nothing of their own connection.</summary>
public class DeferredReadsTests : ActorTest
{
    private static readonly MultiRead Large = new([.. Enumerable.Repeat(new GetData("/a"), 2000)]);

    private static readonly Dictionary<string, ReadRequest> Expensive = new()
    {
        ["multi"] = Large,
        ["pinned"] = new PinnedRead(1, PinStep.Open, Large),
        ["watches"] = new SetWatches(long.MaxValue, [.. Enumerable.Repeat("/a", 2000)], [], []),
        ["resume"] = new ResumeWatch("/b", AddWatchMode.Persistent, 0),
        ["count"] = new GetAllChildrenNumber("/"),
        ["page"] = new GetChildrenPage("/", null, 1000),
    };

    private readonly SlowLane _lane = new("manual", maxThreads: 0);
    private readonly IActorRef _replica;
    private long _zxid = 1L << 32;

    public DeferredReadsTests()
    {
        _replica = Sys.ActorOf(
            ReplicaActor.Props(pacing: new ReadPacing(_lane.Tell)).WithDispatcher(CallingThreadDispatcher.Id));
        foreach (var connection in (int[])[1, 2, 3])
        {
            _replica.Tell(new AttachSession(connection, connection, TestActor, Identities.None));
            ExpectMsg<SessionAttached>();
        }
        for (var i = 0; i < 300; i++) Commit(new CreateTxn(i == 0 ? "/a" : $"/{i}", [0], Acl.Open, 0, i + 1));
    }

    public static TheoryData<string> Kinds => new(Expensive.Keys);

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Another_connection_passes_an_expensive_read_but_its_own_next_read_does_not(string kind)
    {
        Read(1, Expensive[kind], new Exists("/a"));
        Read(2, new Exists("/a"));
        Commit(new SetDataTxn("/1", [1], 1), Id(2, 2));

        Assert.Equal([Id(2, 1), Id(2, 2), Id(1, 1), Id(1, 2)], Drain().Select(result => result.RequestId));
    }

    [Fact]
    public void Connections_take_turns_one_at_a_time_and_a_closed_one_is_skipped()
    {
        foreach (var connection in (int[])[1, 2, 3]) Read(connection, Large, Large);
        _replica.Tell(new DetachSession(2));

        Assert.Equal(1, _lane.Count);
        Assert.Equal([Id(1, 1), Id(3, 1), Id(1, 2), Id(3, 2)], Drain().Select(result => result.RequestId));
    }

    [Fact]
    public void A_deferred_read_does_not_see_the_next_write_of_its_session()
    {
        Read(1, Large, new GetData("/a"));
        Commit(new SetDataTxn("/a", [1], 1), Id(1, 3));

        Assert.Equal([0], Assert.IsType<DataReply>(Drain()[1].Content).Data!);
    }

    [Fact]
    public void A_deferred_read_precedes_the_answer_to_a_later_sync()
    {
        Read(1, Large);
        _replica.Tell(new DeliverAnswers([new Answer(1, Id(1, 2), _zxid, new SyncReply("/"))]));

        Assert.Equal([Id(1, 1), Id(1, 2)], Drain().Select(result => result.RequestId));
    }

    [Fact]
    public void A_change_while_watches_wait_to_be_restored_is_reported()
    {
        Read(1, new SetWatches(_zxid, [.. Enumerable.Range(1, 299).Select(i => $"/{i}")], [], []));
        Commit(new SetDataTxn("/7", [1], 1));

        Assert.Equal("/7", Assert.IsType<WatchEvent>(Drain()[0].Content).Path);
    }

    [Fact]
    public async Task A_turn_that_arrives_on_a_sockets_thread_is_put_off()
    {
        Read(1, Large);
        await Task.Factory.StartNew(
            () =>
            {
                InlineDispatch.Open();
                _replica.Tell(new ReadTurn());
                InlineDispatch.Close();
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Read(2, new Exists("/a"));

        Assert.Equal([Id(2, 1), Id(1, 1)], Drain().Select(result => result.RequestId));
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(3000, true)]
    public void The_lists_that_are_built_at_once_before_a_write_have_a_limit_in_bytes(int pages, bool isThrottled)
    {
        Commit(new CreateTxn($"/{new string('n', 10_000)}", [], Acl.Open, 0, 301));
        Read(1, [.. Enumerable.Repeat(Expensive["page"], pages), new GetData("/a")]);
        Commit(new SetDataTxn("/a", [1], 1), Id(1, pages + 2));

        var replies = Drain().ConvertAll(result => result.Content);
        Assert.Equal(isThrottled, replies[pages - 1] is ErrorReply { Error: ZabError.ThrottledOp });
        Assert.IsType<DataReply>(replies[pages]);
        Read(1, Expensive["page"]);
        Assert.IsType<ChildrenPageReply>(Assert.Single(Drain()).Content);
    }

    private static long Id(int connection, int number) => RequestIds.Of(connection, (uint)number);

    private void Read(int connection, params ReadRequest[] reads) => _replica.Tell(
        new SubmitReads(connection, [.. reads.Select((read, i) => new NumberedRead(Id(connection, i + 1), 0, read))]));

    private void Commit(Txn body, long request = 0)
    {
        var encoder = new BatchEncoder();
        encoder.Add(new LoggedTxn(new TxnHeader(++_zxid, 0, RequestIds.ConnectionOf(request), request), body));
        _replica.Tell(new CommitBatches([encoder.Finish()]));
    }

    /// <summary>Gives all turns, and returns every result so far.</summary>
    private List<SessionResult> Drain()
    {
        while (_lane.RunNext())
        {
        }
        _replica.Tell(new GetTree(), TestActor);
        var all = new List<SessionResult>();
        while (ExpectMsg<object>() is SessionResults some) all.AddRange(some.Results);
        return all;
    }
}
