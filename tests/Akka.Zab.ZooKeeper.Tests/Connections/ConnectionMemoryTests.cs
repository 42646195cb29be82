using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Connections;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>The limits of the port count what the server builds, and not the bytes on the wire.</summary>
public sealed class ConnectionMemoryTests : ConnectionTestKit
{
    // Its output budget has 32 MiB.
    private readonly PortServices _services = new();

    [Theory]
    [InlineData(1, 20_000)]
    [InlineData(10, 2000)]
    public async Task Stalled_watchers_of_long_paths_are_disconnected_until_the_rest_fit(int watchers, int events)
    {
        var stalled = await StalledAsync(watchers);

        for (var i = 0; i < events; i++)
            foreach (var (_, sink) in stalled) sink.Deliver([Event(new string('p', 1000))]);

        await await Task.WhenAny(stalled.Select(watcher => watcher.Client.Ended));
    }

    [Fact]
    public async Task Paused_watchers_keep_their_connections_because_a_shared_event_counts_once()
    {
        var paused = await StalledAsync(20);

        for (var i = 0; i < 5000; i++)
        {
            var shared = Event(new string('p', 1000));
            foreach (var (_, sink) in paused) sink.Deliver([shared]);
        }

        foreach (var (client, _) in paused)
            for (var i = 0; i < 5000; i++) Assert.NotNull(await client.ReceiveAsync());
        Assert.Equal(0, _services.Outputs.Used);
    }

    [Fact]
    public async Task A_client_that_does_not_read_the_lists_that_it_has_asked_for_is_disconnected()
    {
        var (client, sink) = (await StalledAsync(1))[0];
        var paths = new PathsReply([.. Enumerable.Repeat(new string('p', 100), 10_000)]);
        await client.SendAsync(
            [.. Enumerable.Range(1, 100).Select(xid => Frame.Request(xid, 103).String("/").WithLength())]);
        for (var read = 0; read < 100;) read += (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Length;

        for (var xid = 1; xid <= 100; xid++) sink.Deliver([new ClientOutput(xid, 1, paths)]);

        await client.Ended;
        Assert.Equal(0, _services.Outputs.Used);
    }

    [Fact]
    public async Task Long_answers_to_words_count_while_they_wait_and_arrive_whole()
    {
        // The odd start splits a surrogate pair at the end of each chunk.
        var answer = $"a{string.Concat(Enumerable.Repeat("\U0001F600", 1000))}";
        var limits = new ConnectionLimits(HandshakeTimeout: Hang.Limit * 2) { ReplyBuffer = 100 };
        var services = new PortServices { Outputs = new(6000) };
        var clients = new List<TestClient>();
        while (clients.Count < 3)
        {
            clients.Add(new TestClient(Registry.Ref, limits, _ => Task.FromResult(answer), serverBuffer: 64, services));
            await clients[^1].SendAsync("wchc"u8.ToArray());
        }

        var dropped = await Task.WhenAny(clients.Select(client => client.Running)).WaitAsync(Hang.Limit);

        foreach (var client in clients.Where(client => client.Running != dropped))
            Assert.Equal(answer, Encoding.UTF8.GetString(await client.ReceiveAllAsync()));
        Assert.Equal(0, services.Outputs.Used);
    }

    [Theory]
    [InlineData("small requests", 100_000)]
    [InlineData("multi", 200_000)]
    [InlineData("watches", 30_000)]
    [InlineData("ACL", 60_000)]
    public async Task Requests_in_flight_count_the_objects_that_they_are_decoded_into(string kind, int atLeast)
    {
        var budget = new OutstandingBudget(long.MaxValue);
        var (client, _) = await ConnectedAsync(services: new() { Requests = budget });
        byte[][] frames = kind switch
        {
            "small requests" => [.. Enumerable.Range(1, 1000).Select(xid => Get(xid, "/"))],
            "multi" => [Repeat(Frame.Request(1, 22), read => read.Int(4).Bool(false).Int(0).String("/").Bool(false))
                .Int(-1).Bool(true).Int(-1).WithLength()],
            "watches" => [Repeat(Frame.Request(1, 101).Long(0).Int(1000), path => path.String("/"))
                .Int(0).Int(0).WithLength()],
            _ => [Repeat(Frame.Request(1, 7).String("/").Int(1000), entry => entry.Int(1).String("s").String("i"))
                .Int(-1).WithLength()],
        };

        await client.SendAsync(frames);
        for (var read = 0; read < frames.Length;)
            read += (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Length;

        Assert.InRange(budget.Used, atLeast, 2 * atLeast);
    }

    [Fact]
    public async Task A_write_counts_the_logins_that_a_follower_forwards_with_it()
    {
        var budget = new OutstandingBudget(long.MaxValue);
        var (client, sink) = await ConnectedAsync(services: new() { Requests = budget });
        await client.SendAsync(Frame.Request(-4, 100).Int(0).String("digest").Buffer(new byte[10_000]).WithLength());
        await Session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(-4, 1, DoneReply.Instance)]);
        await client.ReceiveAsync();

        await client.SendAsync(Frame.Request(1, 2).String("/a").Int(-1).WithLength());
        await Session.ExpectMsgAsync<ClientRequests>();

        Assert.InRange(budget.Used, 10_000, 11_000);
    }

    private static Frame Repeat(Frame frame, Func<Frame, Frame> add) =>
        Enumerable.Range(0, 1000).Aggregate(frame, (all, _) => add(all));

    private async Task<List<(TestClient Client, IClientSink Sink)>> StalledAsync(int count)
    {
        var stalled = new List<(TestClient, IClientSink)>();
        while (stalled.Count < count) stalled.Add(await ConnectedAsync(serverBuffer: 64, services: _services));
        return stalled;
    }
}
