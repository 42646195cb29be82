using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>A connection carries requests and replies until one side ends it.</summary>
public class ClientConnectionTests : ConnectionTestKit
{
    [Fact]
    public async Task All_frames_of_a_read_are_one_message_and_their_replies_come_in_order_with_events_between()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(
            Frame.Request(1, 1).String("/a").Buffer(null).OpenAcl().Int(0).WithLength(),
            Frame.Request(2, 15).String("/b").Buffer(null).OpenAcl().Int(0).WithLength(),
            Frame.Request(77, 11).WithLength());
        Assert.Equal([1, 2, 77], XidsOf(await Session.ExpectMsgAsync<ClientRequests>()));

        sink.Deliver([
            new ClientOutput(1, 5, new CreatedReply("/a", default)),
            new ClientOutput(-1, 5, new WatchEvent(WatchEventType.NodeCreated, "/b", 6)),
            new ClientOutput(2, 6, new CreatedReply("/b", default))]);
        sink.Deliver([new ClientOutput(77, 6, DoneReply.Instance)]);
        Assert.Equal(new Frame().Int(1).Long(5).Int(0).String("/a").WithLength(), await client.ReceiveAsync());
        Assert.Equal(
            new Frame().Int(-1).Long(6).Int(0).Int(1).Int(3).String("/b").WithLength(), await client.ReceiveAsync());
        Assert.Equal(4 + 16 + 6 + 68, (await client.ReceiveAsync())!.Length);
        Assert.Equal(Reply(-2, 6), await client.ReceiveAsync());
        Assert.Equal((3, 4, 0, 3), Figures(client.Connection.Snapshot().Traffic));
    }

    static (long Received, long Sent, long Outstanding, long Answered) Figures(ConnectionStatistics statistics)
        => (statistics.Received, statistics.Sent, statistics.Outstanding, statistics.Answered);

    [Fact]
    public async Task A_malformed_request_is_refused_in_its_turn_and_the_connection_goes_on()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Frame.Request(1, 4).Int(1000).WithLength(), Get(2, "/a"));
        var requests = (await Session.ExpectMsgAsync<ClientRequests>()).Requests;
        Assert.Equal(new Refused(ZabError.MarshallingError), requests[0].Operation);
        sink.Deliver([
            new ClientOutput(1, 3, new ErrorReply(ZabError.MarshallingError)),
            new ClientOutput(2, 3, new ErrorReply(ZabError.NoNode))]);
        Assert.Equal(Reply(1, 3, -5), await client.ReceiveAsync());
        Assert.Equal(Reply(2, 3, -101), await client.ReceiveAsync());
    }

    [Fact]
    public async Task After_an_unknown_operation_nothing_is_read_and_the_connection_ends_with_its_answer()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Get(1, "/a"), Frame.Request(2, 999).WithLength(), Get(3, "/c"));
        Assert.Equal([1, 2], XidsOf(await Session.ExpectMsgAsync<ClientRequests>()));
        sink.Deliver([
            new ClientOutput(1, 3, new ErrorReply(ZabError.NoNode)),
            new ClientOutput(2, 3, new ErrorReply(ZabError.Unimplemented))]);
        byte[] expected = [.. Reply(1, 3, -101), .. Reply(2, -1, -6)];
        Assert.Equal(expected, await client.ReceiveAllAsync());
        await client.Ended;
        await Session.ExpectMsgAsync<Detach>();
    }

    [Fact]
    public async Task Closing_the_session_is_answered_and_then_the_connection_ends()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Frame.Request(1, -11).WithLength());
        Assert.Equal(new CloseSession(), (await Session.ExpectMsgAsync<ClientRequests>()).Requests[0].Operation);
        sink.Deliver([new ClientOutput(1, 8, DoneReply.Instance)]);
        sink.Disconnected(DisconnectReason.Closed);
        Assert.Equal(Reply(1, 8), await client.ReceiveAllAsync());
        await client.Ended;
        await Session.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    [Fact]
    public async Task Refused_credentials_are_answered_with_zxid_0_and_the_connection_ends()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Frame.Request(-4, 100).Int(0).String("nobody").Buffer([1]).WithLength());
        await Session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(-4, 8, new ErrorReply(ZabError.AuthFailed))]);
        Assert.Equal(Reply(-4, 0, -115), await client.ReceiveAllAsync());
        await client.Ended;
    }

    [Fact]
    public async Task A_session_that_ends_takes_the_connection_with_it_after_what_it_delivered()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Get(1, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(1, 3, new ErrorReply(ZabError.NoNode))]);
        sink.Disconnected(DisconnectReason.SessionExpired);
        Assert.Equal(Reply(1, 3, -101), await client.ReceiveAllAsync());
        await client.Ended;
        await Session.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    [Fact]
    public async Task A_client_that_goes_is_detached()
    {
        var (client, _) = await ConnectedAsync();
        client.Hang();
        await client.Ended;
        await Session.ExpectMsgAsync<Detach>();
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(7)]
    [InlineData(0x1000000)]
    public async Task A_frame_of_an_impossible_length_ends_the_connection_after_the_requests_before_it(int length)
    {
        var (client, _) = await ConnectedAsync();
        await client.SendAsync(
            [.. Get(1, "/a"), .. new Frame().Int(length).Bytes, .. new byte[Math.Clamp(length, 0, 100)]]);
        await Session.ExpectMsgAsync<ClientRequests>();
        await Session.ExpectMsgAsync<Detach>();
        await client.Ended;
    }

    // ZooKeeper closes the connection here, and later requests would be lost.
    [Theory]
    [InlineData(0x100000)]
    [InlineData(0x100000 * 10)]
    public async Task A_request_that_is_too_long_is_refused_in_its_turn_and_the_connection_goes_on(int length)
    {
        var services = new PortServices();
        var (client, sink) = await ConnectedAsync(services: services);
        await client.SendAsync(
            [.. Get(1, "/a"), .. new Frame().Int(length).Int(2).Int(5).Bytes, .. new byte[length - 8], .. Get(3, "/c")]);
        var requests = new List<NumberedRequest>();
        while (requests.Count < 3) requests.AddRange((await Session.ExpectMsgAsync<ClientRequests>()).Requests);
        Assert.Equal([1, 2, 3], requests.Select(request => request.Xid));
        Assert.Equal(new Refused(ZabError.MarshallingError), requests[1].Operation);
        sink.Deliver([Missing(1), new ClientOutput(2, 1, new ErrorReply(ZabError.MarshallingError)), Missing(3)]);
        Assert.Equal(Reply(1, 1, -101), await client.ReceiveAsync());
        Assert.Equal(Reply(2, 1, -5), await client.ReceiveAsync());
        Assert.Equal(Reply(3, 1, -101), await client.ReceiveAsync());
        Assert.Equal(1, services.LongRequests);
    }

    // A client with many watches has come back: it has no other way to have them again.
    [Theory]
    [InlineData(101, 2000, 60)]
    [InlineData(105, 40_000, 600)]
    [Trait("Tier", "System")]
    public async Task A_setWatches_may_be_longer_than_any_request_and_is_answered_once(int type, int count, int length)
    {
        var (client, sink) = await ConnectedAsync(new ConnectionLimits(MaxFrame: 1000, MaxRequestBytes: 32 << 20));
        var paths = Enumerable.Range(0, count).Select(i => "/" + i.ToString(System.Globalization.CultureInfo.InvariantCulture)
            .PadLeft(length, 'x')).ToArray();
        var frame = Frame.Request(-8, type).Long(17).Strings(paths[..10]).Strings().Strings(paths[10..]);
        if (type == 105) frame.Strings("/p").Strings("/r");
        // It is taken as it arrives: the session hears of each piece before the next one is sent.
        var pieces = new Queue<byte[]>(Enumerable.Chunk<byte>([.. frame.WithLength(), .. Get(1, "/a")], 256 << 10));
        var requests = new List<NumberedRequest>();
        while (requests.Count == 0 || requests[^1].Operation is SetWatches)
        {
            if (pieces.TryDequeue(out var piece)) await client.SendAsync(piece);
            requests.AddRange((await Session.ExpectMsgAsync<ClientRequests>()).Requests);
        }
        // Each path of it has changed meanwhile: the client is told at once, and is not taken for one that does not read.
        sink.Deliver([.. requests.SelectMany(request => EventsOf(request.Operation).Append(
            new ClientOutput(request.Xid, 20, request.Operation is SetWatches ? DoneReply.Instance : new ErrorReply(ZabError.NoNode))))]);
        var parts = requests.SkipLast(1).Select(request => Assert.IsType<SetWatches>(request.Operation)).ToArray();
        Assert.All(parts, part => Assert.Equal(17, part.SinceZxid));
        Assert.All(parts, part => Assert.InRange(part.Children.Sum(path => path.Length), 0, 140_000));
        Assert.Equal(paths, parts.SelectMany(part => part.Data.Concat(part.Children)));
        Assert.Equal(type == 105 ? ["/p", "/r"] : [], parts.SelectMany(part => part.Persistent.Concat(part.Recursive)));
        for (var i = 0; i < count; i++) Assert.Equal(-1, XidOf((await client.ReceiveAsync())!));
        Assert.Equal(Reply(-8, 20), await client.ReceiveAsync());
        Assert.Equal(1, XidOf((await client.ReceiveAsync())!));

        static IEnumerable<ClientOutput> EventsOf(Request request) => request is SetWatches watches
            ? watches.Data.Concat(watches.Children).Select(Event) : [];
    }

    [Fact]
    public async Task A_long_setWatches_that_makes_no_sense_is_refused_and_the_connection_goes_on()
    {
        var (client, _) = await ConnectedAsync(new ConnectionLimits(MaxFrame: 1000));
        var paths = Enumerable.Repeat("/some/path/or/other", 100).ToArray();
        await client.SendAsync(
            Frame.Request(-8, 101).Long(17).Strings(paths).Int(77).Int(-5).WithLength(),
            Frame.Request(-8, 101).Long(17).Strings(paths).Int(int.MaxValue).WithLength(),
            Frame.Request(-8, 101).Long(17).Strings(paths).Int(1).Int(1001).WithLength(),
            Frame.Request(-8, 101).Long(17).Strings(paths).Strings().WithLength(), Get(1, "/a"));
        var requests = new List<NumberedRequest>();
        while (requests.Count < 5) requests.AddRange((await Session.ExpectMsgAsync<ClientRequests>()).Requests);
        Assert.All(requests[..4], request => Assert.Equal(new Refused(ZabError.MarshallingError), request.Operation));
        Assert.Equal(new GetData("/a"), requests[4].Operation);
    }

    static int XidOf(byte[] frame) => System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4));

    [Fact]
    public async Task A_reply_that_is_too_long_is_an_error_and_the_connection_goes_on()
    {
        var services = new PortServices();
        var (client, sink) = await ConnectedAsync(new ConnectionLimits(MaxReply: 1000), services: services);
        await client.SendAsync(Get(1, "/a"), Get(2, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(1, 1, new DataReply(new byte[1000], default)), Missing(2)]);
        Assert.Equal(Reply(1, 1, -5), await client.ReceiveAsync());
        Assert.Equal(Reply(2, 1, -101), await client.ReceiveAsync());
        Assert.Equal(1, services.LongReplies);
    }
}
