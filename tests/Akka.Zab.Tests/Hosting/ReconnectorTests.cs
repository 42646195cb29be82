using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Hosting;

/// <summary>When a server reconnects to others, in virtual time. The test actor plays the peer.</summary>
public sealed class ReconnectorTests : ActorTest
{
    private const string Settings = """akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit" """;

    private static readonly Address Deaf = new("akka.tcp", "zab", "host2", 4051);
    private static readonly Address Well = new("akka.tcp", "zab", "host3", 4051);

    private readonly TestProbe _deaf;
    private readonly TestProbe _well;
    private readonly TestProbe _ended;
    private readonly IActorRef _reconnector;

    public ReconnectorTests() : base(Settings)
    {
        (_deaf, _well, _ended) = (CreateTestProbe(), CreateTestProbe(), CreateTestProbe());
        var ended = _ended.Ref;
        var others = new Dictionary<Address, ICanTell> { [Deaf] = new Server(_deaf), [Well] = new Server(_well) };
        _reconnector = Sys.ActorOf(Reconnector.Props(TestActor, () => others, silent => ended.Tell(silent.ToArray())));
    }

    [Fact]
    public void A_server_without_a_leader_reconnects_to_silent_servers_until_it_finds_one()
    {
        for (var i = 0; i < 3; i++)
        {
            Say(ServerRole.Looking);
            Answer(_well);
            Wait(Reconnector.ProbeTimeout);
            _deaf.ExpectMsg<Asked>();
            Wait(Reconnector.ProbeTimeout);
            Assert.Equal([Deaf], _ended.ExpectMsg<Address[]>());
        }
    }

    [Fact]
    public void An_unsolicited_reply_changes_nothing()
    {
        Say(ServerRole.Looking);
        Answer(_well);
        _reconnector.Tell(new ActorIdentity("hello", null));
        Wait(Reconnector.ProbeTimeout);
        Wait(Reconnector.ProbeTimeout);
        Assert.Equal([Deaf], _ended.ExpectMsg<Address[]>());
    }

    [Fact]
    public void Connections_that_reply_are_kept()
    {
        Say(ServerRole.Looking);
        Answer(_well);
        // The first probe was lost.
        _deaf.ExpectMsg<Asked>();
        Wait(Reconnector.ProbeTimeout);
        Answer(_deaf);
        Wait(Reconnector.ProbeTimeout);
        _ended.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_server_whose_leader_does_not_reply_reconnects_to_silent_servers()
    {
        Say(ServerRole.Following, unanswered: true);
        Answer(_well);
        Wait(Reconnector.ProbeTimeout);
        _deaf.ExpectMsg<Asked>();
        Wait(Reconnector.ProbeTimeout);
        Assert.Equal([Deaf], _ended.ExpectMsg<Address[]>());
    }

    /// <summary>A leader may need minutes to send a tree, and the learner does not serve meanwhile.</summary>
    [Fact]
    public void A_server_that_is_catching_up_keeps_its_connections()
    {
        for (var i = 0; i < 3; i++) Say(ServerRole.Following);
        Wait(Reconnector.ProbeTimeout);
        _deaf.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void The_peer_is_polled_only_while_the_server_does_not_serve()
    {
        _reconnector.Tell(new ServingChanged(ServerRole.Following, 3, 1, Serving: true));
        Wait(2 * Reconnector.Silence);
        Wait(2 * Reconnector.Silence);
        ExpectNoMsg(TimeSpan.Zero);
        _reconnector.Tell(new ServingChanged(ServerRole.Looking, 0, 1, Serving: false));
        Say(ServerRole.Looking);
        _deaf.ExpectMsg<Asked>();
    }

    [Fact]
    public void A_serving_server_probes_one_whose_vote_arrives()
    {
        _reconnector.Tell(new ServingChanged(ServerRole.Following, 3, 1, Serving: true));
        _reconnector.Tell(new Reconnector.VoteHeard(new Address("akka.tcp", "zab", "unknown", 4051)));
        _reconnector.Tell(new Reconnector.VoteHeard(Deaf));
        Assert.Equal(Deaf.ToString(), _deaf.ExpectMsg<Asked>().Id);
    }

    private void Say(ServerRole role, bool unanswered = false)
    {
        Wait(2 * Reconnector.Silence);
        ExpectMsg<GetPeerStatus>();
        _reconnector.Tell(new PeerStatus(1, role, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, Serving: false) { Unanswered = unanswered });
    }

    private void Answer(TestProbe from) => _reconnector.Tell(new ActorIdentity(from.ExpectMsg<Asked>().Id, from));

    private void Wait(TimeSpan time)
    {
        // The reconnector has set its timers when it answers.
        _reconnector.Tell(new Identify(null));
        ExpectMsg<ActorIdentity>();
        ((TestScheduler)Sys.Scheduler).Advance(time);
    }

    private sealed record Asked(object Id);

    /// <summary>Not an actor, because an actor would answer the probe automatically.</summary>
    private sealed class Server(TestProbe probe) : ICanTell
    {
        public void Tell(object message, IActorRef sender) => probe.Ref.Tell(new Asked(((Identify)message).MessageId), sender);
    }
}
