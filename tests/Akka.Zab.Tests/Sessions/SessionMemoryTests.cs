using System.Text;
using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

/// <summary>What a client can make its session hold has a limit in bytes.</summary>
public sealed class SessionMemoryTests : ActorTest
{
    private const long SessionId = (1L << 56) | 5;

    private readonly TestProbe _replica, _peer, _client;
    private SessionSettings _settings = new(1, 2000, 4000, 3_600_000) { HoldMs = 600_000 };
    private SessionServices _services = TestServices.Sessions(TimeProvider.System);

    public SessionMemoryTests() =>
        (_replica, _peer, _client) = (CreateTestProbe(), CreateTestProbe(), CreateTestProbe());

    [Theory]
    [InlineData(1, 70_000, false)]
    [InlineData(7, 10_000, false)]
    [InlineData(3000, 4, false)]
    [InlineData(1000, 10, true)]
    public void The_logins_of_a_connection_have_a_limit_in_bytes(int count, int length, bool areAccepted)
    {
        var names = Enumerable.Range(0, count).Select(i => $"{i}".PadRight(length, 'u'));

        Send(Connect(), [.. names.Select(name => new AddAuth("digest", Encoding.ASCII.GetBytes($"{name}:pw")))]);

        var last = _client.ExpectMsg<ClientOutputs>().Outputs[^1].Content;
        Assert.Equal(areAccepted ? null : ZabError.AuthFailed, (last as ErrorReply)?.Error);
    }

    [Fact]
    public void Pipelined_questions_for_the_identities_share_one_reply_until_the_next_login()
    {
        Send(Connect(), new WhoAmI(), new WhoAmI(), new AddAuth("digest", [.. "a:b"u8]), new WhoAmI());

        var replies = _client.ExpectMsg<ClientOutputs>().Outputs.Select(output => output.Content).ToArray();
        Assert.Same(replies[0], replies[1]);
        Assert.Equal("a", Assert.Single(Assert.IsType<WhoAmIReply>(replies[3]).Identities).Id);
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(100_000, true)]
    public void A_held_connection_ends_when_its_undelivered_output_exceeds_the_limit(int length, bool isEnded)
    {
        var session = Connect();
        var path = new string('p', length);
        session.Tell(new SessionSuspended(TimeSpan.Zero), _replica);

        for (var i = 0; i < 1000; i++)
        {
            var created = new WatchEvent(WatchEventType.NodeCreated, path, 5);
            session.Tell(new SessionResults([new(0, 5, created)]), _replica);
        }
        if (!isEnded) session.Tell(new SessionResumed(1, true), _replica);

        if (isEnded) Assert.Equal(DisconnectReason.MessageLost, _client.ExpectMsg<Disconnected>().Reason);
        else Assert.Equal(1000, _client.ExpectMsg<ClientOutputs>().Outputs.Length);
        Assert.Equal(0, _services.Outputs.Used);
    }

    [Fact]
    public void A_remote_client_is_refused_reads_beyond_its_window_and_dropped_if_it_confirms_no_events()
    {
        var link = new ClientLink(1, ClientMessageRegistry.For(Sys), 1 << 20, 1 << 20);
        var sink = new CertifiedSink(new RemoteSink(_client, ActorRefs.Nobody, link, 1 << 20), static () => true);
        (_settings, _services) = (_settings with { AkkaWindow = 1 << 16 }, _services with { Outputs = new(1 << 20) });
        var session = Connect(sink);
        var path = new string('p', 50_000);

        NumberedRequest[] reads = [.. Enumerable.Range(1, 200).Select(i => new NumberedRequest(i, new Exists(path)))];
        session.Tell(new ClientRequests(reads) { Link = 1, Number = 1 }, _client);
        Assert.InRange(_replica.ExpectMsg<SubmitReads>().Reads.Length, 80, 90);

        for (var i = 0; i < 20; i++)
            session.Tell(new SessionResults([new(0, 5, new WatchEvent(WatchEventType.NodeCreated, path, 5))]));
        Assert.Equal(DisconnectReason.MessageLost, _client.FishForMessage<Disconnected>(_ => true).Reason);
    }

    [Fact]
    public void A_remote_client_that_reads_beyond_its_window_is_disconnected_after_its_replies()
    {
        var session = ConnectRemote();

        var reads = SendRemote(session, 1, new Exists(new string('p', 50_000)), count: 200);
        Answer(session, reads);

        Assert.Equal(DisconnectReason.ProtocolError, _client.FishForMessage<Disconnected>(_ => true).Reason);
    }

    [Fact]
    public void Watches_in_flight_may_exceed_the_window_but_not_the_budget_of_all_connections()
    {
        _services = _services with { AkkaRestores = new InFlightBudget(20 << 20) };
        var (first, second) = (ConnectRemote(), ConnectRemote());
        var mebibyte = new SetWatches(0, [], [.. Enumerable.Repeat(new string('/', 496), 1024)], []);

        var ordinary = SendRemote(first, 1, mebibyte, count: 19);
        var excessive = SendRemote(second, 1, mebibyte, count: 19);
        Assert.Equal((19, 8), (ordinary.Length, excessive.Length));

        Answer(second, excessive);
        Assert.Equal(8, _client.ExpectMsg<ClientOutputs>().Outputs.Length);
        Assert.Equal(DisconnectReason.NotServing, _client.ExpectMsg<Disconnected>().Reason);
        Answer(first, ordinary);
        Assert.Equal(19, SendRemote(first, 2, mebibyte, count: 19).Length);
    }

    [Fact]
    public void A_connection_that_ends_releases_its_watches_in_flight()
    {
        _services = _services with { AkkaRestores = new InFlightBudget(20 << 20) };
        var (first, second) = (ConnectRemote(), ConnectRemote());
        var mebibyte = new SetWatches(0, [], [.. Enumerable.Repeat(new string('/', 496), 1024)], []);
        SendRemote(first, 1, mebibyte, count: 19);

        Watch(first);
        first.Tell(new ClientGone());
        ExpectTerminated(first);

        Assert.Equal(19, SendRemote(second, 1, mebibyte, count: 19).Length);
    }

    private IActorRef ConnectRemote() => Connect(new RemoteSink(
        _client, ActorRefs.Nobody, new ClientLink(1, ClientMessageRegistry.For(Sys), 1 << 20, 1 << 20), 1 << 20));

    private NumberedRead[] SendRemote(IActorRef session, long number, Request request, int count)
    {
        NumberedRequest[] requests = [.. Enumerable.Range(1, count).Select(xid => new NumberedRequest(xid, request))];
        session.Tell(new ClientRequests(requests) { Link = 1, Number = number }, _client);
        return _replica.FishForMessage<SubmitReads>(_ => true).Reads;
    }

    private static void Answer(IActorRef session, NumberedRead[] reads) => session.Tell(
        new SessionResults([.. reads.Select(read => new SessionResult(read.RequestId, 5, DoneReply.Instance))]));

    private IActorRef Connect(IClientSink? sink = null)
    {
        var secret = new byte[16];
        var session = CreateTestProbe().ChildActorOf(SessionActor.Props(
            _settings, _services, new SessionNeighbours(_peer, _replica), new Connect(0, [], _settings.MaxTimeoutMs, 0),
            sink ?? new ActorSink(_client, TestActor), connection: 7,
            new SessionOpening(Admission.Open, SessionId, secret), Identities.None));
        _replica.ExpectMsg<AttachSession>();
        session.Tell(new SessionAttached(0), _replica);
        var opening = Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes).RequestId;
        session.Tell(new SessionResults([new(opening, 1, new SessionReply(SessionId, secret, 5000))]), _replica);
        _client.ExpectMsg<Connected>();
        return session;
    }

    private void Send(IActorRef session, params Request[] requests) => session.Tell(
        new ClientRequests([.. requests.Select((request, i) => new NumberedRequest(i + 1, request))]), _client);
}
