using Akka.Zab.Client;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>Large requests of many connections are read in turn, within their shared budget.</summary>
public class LargeRequestBudgetTests : ConnectionTestKit
{
    private readonly OutstandingBudget _budget = new(50_000);

    [Fact]
    public async Task A_large_request_is_read_only_when_those_of_other_connections_are_answered()
    {
        var (first, firstSink) = await ConnectedAsync(services: new() { Requests = _budget });
        await first.SendAsync(Large(1));
        await ExpectRequestAsync(1);
        var second = await WaitingAsync(2);
        await second.SendAsync(Large(2)[100..]);

        var (reader, _) = await ConnectedAsync(services: new() { Requests = _budget });
        await reader.SendAsync(Get(3, "/a"));
        await ExpectRequestAsync(3);
        firstSink.Deliver([Missing(1)]);
        await ExpectRequestAsync(2);

        reader.Hang();
        second.Hang();
        await Task.WhenAll(reader.Ended, second.Ended);
        Assert.Equal(0, _budget.Used);
    }

    [Fact]
    public async Task A_connection_that_ends_while_it_waits_gives_up_its_turn()
    {
        _budget.Take(50_000);
        var client = await WaitingAsync(1);
        client.Hang();
        await client.Ended;
        _budget.Return(50_000);
        Assert.Equal((false, 0), (_budget.HasWaiting, _budget.Used));
    }

    [Fact]
    public async Task A_client_that_does_not_send_its_request_while_others_wait_loses_its_connection()
    {
        var (stalled, _) = await ConnectedAsync(
            new ConnectionLimits(HandshakeTimeout: TimeSpan.FromSeconds(1)), services: new() { Requests = _budget });
        await stalled.SendAsync(Large(1)[..100]);
        await AwaitConditionAsync(() => Task.FromResult(_budget.IsExhausted), TestClient.Patience);
        using var next = Reserve(_budget, 60_000);
        await stalled.Ended;
        await next.Granted.WaitAsync(TestClient.Patience);
    }

    [Fact]
    public async Task Requests_whose_replies_wait_for_a_slow_client_do_not_count()
    {
        var (client, sink) = await ConnectedAsync(services: new() { Requests = _budget }, serverBuffer: 64);
        await client.SendAsync(Get(1, "/a"), Large(2));
        await Session.ExpectMsgAsync<ClientRequests>(requests => requests.Requests.Length == 2);
        sink.Deliver([new ClientOutput(1, 1, new DataReply(new byte[1000], default))]);
        Assert.True(_budget.IsExhausted);
        sink.Deliver([Missing(2)]);
        Assert.Equal(0, _budget.Used);
        client.Connection.Abort();
        await client.Ended;
        Assert.Equal(0, _budget.Used);
    }

    [Fact]
    public async Task A_large_handshake_is_not_buffered()
    {
        var client = new TestClient(Registry.Ref, new ConnectionLimits(HandshakeTimeout: TimeSpan.FromHours(1)));
        await client.SendAsync(Large(0)[..20_000]);
        await client.Ended;
        Assert.False(Registry.HasMessages);
    }

    [Fact]
    public async Task A_small_write_overtakes_large_ones_that_wait_for_the_answers_to_others()
    {
        var services = new PortServices();
        services.LargeWrites.Take((2 << 20) - 1);
        var (first, firstSink) = await ConnectedAsync(services: services);
        var (second, _) = await ConnectedAsync(services: services);
        await first.SendAsync(Large(1));
        await ExpectRequestAsync(1);
        await second.SendAsync(Large(2));
        await Poll.UntilAsync(() => services.LargeWrites.HasWaiting, TestClient.Patience);

        await first.SendAsync(Frame.Request(3, 5).String("/a").Buffer([]).Int(-1).WithLength());
        await ExpectRequestAsync(3);
        firstSink.Deliver([Missing(1)]);
        await ExpectRequestAsync(2);

        await first.SendAsync(Large(4));
        await Poll.UntilAsync(() => services.LargeWrites.HasWaiting, TestClient.Patience);
        first.Connection.Abort();
        second.Connection.Abort();
        Assert.Equal((false, (2 << 20) - 1), (services.LargeWrites.HasWaiting, services.LargeWrites.Used));
    }

    [Theory]
    [InlineData(60_000, 1)]
    [InlineData(500_000, 8)]
    public async Task A_turn_is_worth_as_many_bytes_as_the_other_writers_get(int otherBytes, int writesInTurn)
    {
        var services = new PortServices();
        var (gate, (client, _)) = (services.LargeWrites, await ConnectedAsync(services: services));
        gate.Take((2 << 20) - 1);
        var ahead = Reserve(gate, otherBytes);
        await client.SendAsync(Large(1));
        await Poll.UntilAsync(() => gate.HasWaiting, TestClient.Patience);
        var behind = Reserve(gate, otherBytes);
        ahead.Dispose();
        await ExpectRequestAsync(1);

        for (var xid = 2; xid <= writesInTurn; xid++)
        {
            await client.SendAsync(Large(xid));
            await ExpectRequestAsync(xid);
        }

        Assert.False(behind.Granted.IsCompleted);
        behind.Dispose();
        await client.SendAsync(Large(0));
        await Poll.UntilAsync(() => gate.HasWaiting, TestClient.Patience);
        Assert.False(Session.HasMessages);
    }

    [Fact]
    public void Turns_that_have_begun_wait_beyond_the_overdraft_and_then_go_first()
    {
        var gate = new OutstandingBudget(100, overdraft: 50);
        var (first, next) = (Reserve(gate, 100), Reserve(gate, 100));
        var begun = Enumerable.Range(0, 4).Select(_ => Reserve(gate, 30, credit: 30).Granted).ToArray();
        Assert.Equal([true, true, false, false], begun.Select(granted => granted.IsCompleted));

        first.Dispose();

        Assert.Equal((120, false), (gate.Used, next.Granted.IsCompleted));
    }

    private static OutstandingBudget.Reservation Reserve(OutstandingBudget budget, int bytes, int credit = 0) =>
        budget.Reserve(bytes, ref credit);

    private static byte[] Large(int xid) =>
        Frame.Request(xid, 5).String("/a").Buffer(new byte[60_000]).Int(-1).WithLength();

    private async Task ExpectRequestAsync(int xid) =>
        Assert.Equal([xid], XidsOf(await Session.ExpectMsgAsync<ClientRequests>()));

    private async Task<TestClient> WaitingAsync(int xid)
    {
        var (client, _) = await ConnectedAsync(services: new() { Requests = _budget });
        await client.SendAsync(Large(xid)[..100]);
        await AwaitConditionAsync(() => Task.FromResult(_budget.HasWaiting), TestClient.Patience);
        return client;
    }
}
