using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>The requests of a counter, by what the servers answer.</summary>
public sealed class CounterTests : ClientTestKit
{
    // The zxid of every reply.
    private const long Seen = 5;

    private static readonly AddToNumber Add = new("/n", 1);

    private ZabCounter _counter = null!;

    [Fact]
    public async Task A_loop_among_rivals_sends_one_request_for_each_add_and_an_idle_counter_reads_first()
    {
        await ConnectAndAddAsync();
        for (var sum = 20; sum < 25; sum++)
        {
            var next = _counter.AddAsync();
            Expect(Add, Number(sum, version: 2 * sum));
            Assert.Equal(sum, await next);
        }

        Time.Advance(AddRouting.ReplyLifetime);
        await AddAfterReadAsync(Add);
    }

    [Fact]
    public async Task A_counter_without_rivals_reads_first_so_that_a_broken_connection_costs_no_outcome()
    {
        await ConnectAndAddAsync();
        var alone = _counter.AddAsync();
        Expect(Add, Number(9, version: 11));
        Assert.Equal(9, await alone);

        await AddAfterReadAsync(Add);
    }

    [Theory, InlineData(ZabError.NoNode), InlineData(ZabError.BadArguments)]
    public async Task A_znode_to_which_the_leader_cannot_add_is_left_to_a_compare_and_set(ZabError refusal)
    {
        await ConnectAndAddAsync();
        var add = _counter.AddAsync();
        Expect(Add, new ErrorReply(refusal));
        if (refusal == ZabError.NoNode) Expect<Sync>(new SyncReply("/"));
        Expect<GetData>(Number(long.MaxValue));

        await Assert.ThrowsAsync<OverflowException>(() => add.WaitAsync(Hang.Limit));
    }

    [Fact]
    public async Task A_server_that_keeps_no_results_gets_a_compare_and_set()
    {
        await ConnectAsync(tracks: false);

        var add = _counter.AddAsync();
        Expect<GetData>(Number(7));
        ExpectCompareAndSet();

        Assert.Equal(8, await add);
    }

    [Fact]
    public async Task After_a_refusal_the_leader_is_asked_again_only_after_an_interval()
    {
        await ConnectAndAddAsync();
        var refused = _counter.AddAsync();
        Expect(Add, new ErrorReply(ZabError.Unimplemented));
        ExpectCompareAndSet();
        Assert.Equal(8, await refused);

        Time.Advance(AddRouting.RetryInterval - TimeSpan.FromMilliseconds(1));
        var early = _counter.AddAsync();
        ExpectCompareAndSet();
        Assert.Equal(8, await early);

        Time.Advance(TimeSpan.FromMilliseconds(1));
        await AddAfterReadAsync(Add);
    }

    [Fact]
    public async Task Adds_name_a_version_for_an_interval_after_the_leader_has_demanded_one()
    {
        await ConnectAndAddAsync();
        var refused = _counter.AddAsync();
        Expect(Add, new ErrorReply(ZabError.BadVersion));
        Expect<Sync>(new SyncReply("/"));
        Expect<GetData>(Number(7));
        Expect(Add with { Version = 3 }, Number(8));
        Assert.Equal(8, await refused);

        await AddAfterReadAsync(Add with { Version = 3 });
        Time.Advance(AddRouting.RetryInterval);
        await AddAfterReadAsync(Add);
    }

    [Theory, InlineData(Seen), InlineData(Seen + 1)]
    public async Task An_add_without_a_result_is_repeated_only_if_the_znode_is_unchanged(long modified)
    {
        await ConnectAndAddAsync();
        var add = _counter.AddAsync();
        Expect(Add, new ErrorReply(ZabError.ConnectionLoss));
        Expect<Sync>(new SyncReply("/"));
        Expect<GetData>(Number(8, modified));

        if (modified > Seen)
        {
            await Assert.ThrowsAsync<ConnectionLossException>(() => add.WaitAsync(Hang.Limit));
            return;
        }
        Expect<GetData>(Number(8));
        Expect(Add, Number(9));
        Assert.Equal(9, await add);
    }

    [Theory, InlineData("7\n"), InlineData("7\r\n"), InlineData("\ufeff7\n")]
    public async Task A_number_from_a_file_is_read_and_replaced_by_a_compare_and_set(string text)
    {
        await ConnectAsync(tracks: true);

        var add = _counter.AddAsync();
        Expect<GetData>(new DataReply(System.Text.Encoding.UTF8.GetBytes(text), new Stat { Version = 3 }));

        Assert.Equal("8"u8.ToArray(), Expect<SetData>(new StatReply(default)).Data);
        Assert.Equal(8, await add);
    }

    private static DataReply Number(long value, long modified = Seen, int version = 3) =>
        new(AddToNumber.Format(value), new Stat { Version = version, ModifiedZxid = modified });

    private async Task ConnectAsync(bool tracks)
    {
        var connecting = BeginConnect();
        Gateway.ExpectMsg<Connect>();
        ToClient(new Connected(99, Secret, 60_000, Session)
        {
            LastZxidSeen = long.MaxValue,
            Tracking = tracks ? new Tracking(1, 1) : default,
        });
        _counter = new ZabCounter(await connecting, "/n");
    }

    /// <summary>Ends with a reply that shows rivals, so that the next add begins without a read.</summary>
    private async Task ConnectAndAddAsync()
    {
        await ConnectAsync(tracks: true);
        await AddAfterReadAsync(Add);
    }

    private async Task AddAfterReadAsync(AddToNumber expected)
    {
        var add = _counter.AddAsync();
        Expect<GetData>(Number(7));
        Expect(expected, Number(8, version: 10));
        Assert.Equal(8, await add);
    }

    private void ExpectCompareAndSet()
    {
        Expect<GetData>(Number(7));
        var set = Expect<SetData>(new StatReply(default));
        Assert.Equal(3, set.Version);
        Assert.Equal("8"u8.ToArray(), set.Data);
    }

    private void Expect(AddToNumber expected, Reply reply) => Assert.Equal(expected, Expect<AddToNumber>(reply));

    private T Expect<T>(Reply reply)
    {
        var sent = Sent();
        var request = Assert.IsType<T>(sent.Operation);
        Answer([sent], reply);
        return request;
    }
}
