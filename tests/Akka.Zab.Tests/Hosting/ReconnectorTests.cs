using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Microsoft.Extensions.Time.Testing;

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
    private readonly FakeTimeProvider _time = new();
    private readonly List<DateTimeOffset> _resets = [];
    private readonly List<bool> _wereOneWay = [];
    private bool _isConnected = true;

    public ReconnectorTests() : base(Settings)
    {
        (_deaf, _well, _ended) = (CreateTestProbe(), CreateTestProbe(), CreateTestProbe());
        var others = new Dictionary<Address, ICanTell> { [Deaf] = new Server(_deaf), [Well] = new Server(_well) };
        _reconnector = Sys.ActorOf(Reconnector.Props(TestActor, () => others, Reset, _time));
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
            _ended.ExpectMsg(Deaf);
        }
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void A_link_is_one_way_if_the_server_sends_but_does_not_answer(bool sends, bool answers, bool expected)
    {
        Say(ServerRole.Looking);
        Answer(_well);
        if (sends) _reconnector.Tell(new Reconnector.ProbeHeard(Deaf));
        if (answers) Answer(_deaf);
        Wait(Reconnector.ProbeTimeout);
        Wait(Reconnector.ProbeTimeout);
        Look(rounds: 2);

        Assert.Equal([expected, false], _wereOneWay.Take(2));
    }

    [Fact]
    public void A_server_that_was_heard_before_the_leader_was_lost_may_be_paused()
    {
        Look(rounds: 1);
        _reconnector.Tell(new Reconnector.ProbeHeard(Deaf));
        _reconnector.Tell(new ServingChanged(ServerRole.Following, 3, 1, Serving: true));
        _reconnector.Tell(new Reconnector.ProbeHeard(Deaf));
        _reconnector.Tell(new ServingChanged(ServerRole.Looking, 0, 1, Serving: false));
        Look(rounds: 1);

        Assert.Equal([false, false], _wereOneWay);
    }

    [Fact]
    public void An_unsolicited_reply_changes_nothing()
    {
        Say(ServerRole.Looking);
        Answer(_well);
        _reconnector.Tell(new ActorIdentity("hello", null));
        Wait(Reconnector.ProbeTimeout);
        Wait(Reconnector.ProbeTimeout);
        _ended.ExpectMsg(Deaf);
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
        _ended.ExpectMsg(Deaf);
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
        Assert.StartsWith($"{Deaf} ", (string)_deaf.ExpectMsg<Asked>().Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_slow_handshake_gets_up_to_a_minute(bool votes)
    {
        if (votes) Vote(seconds: 260);
        else Look(rounds: 65);
        var gaps = _resets.Zip(_resets.Skip(1), (earlier, later) => (later - earlier).TotalSeconds).ToList();
        Assert.InRange(gaps[0], 1, 4);
        Assert.All(gaps.TakeLast(2), gap => Assert.InRange(gap, 60, 62));
    }

    [Fact]
    public void A_server_that_is_down_causes_no_backoff()
    {
        _isConnected = false;
        Look(rounds: 10);
        Assert.Equal(10, _resets.Count);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 0)]
    public void Only_a_prompt_reply_ends_the_backoff(int roundTripSeconds, int resets)
    {
        Look(rounds: 15);
        _deaf.ReceiveN(30);
        _resets.Clear();
        Vote(seconds: 1);
        _time.Advance(TimeSpan.FromSeconds(roundTripSeconds));
        Answer(_deaf);
        Vote(seconds: 2);
        Assert.Equal(resets, _resets.Count);
    }

    private bool Reset(Address server, bool isOneWay)
    {
        _wereOneWay.Add(isOneWay);
        _resets.Add(_time.GetUtcNow());
        _ended.Ref.Tell(server);
        return _isConnected;
    }

    private void Look(int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            Say(ServerRole.Looking);
            Answer(_well);
            Wait(Reconnector.ProbeTimeout);
            Wait(Reconnector.ProbeTimeout);
        }
        Wait(TimeSpan.Zero);
    }

    private void Vote(int seconds)
    {
        _reconnector.Tell(new ServingChanged(ServerRole.Following, 3, 1, Serving: true));
        for (var i = 0; i < seconds; i++)
        {
            Wait(TimeSpan.FromSeconds(1));
            _reconnector.Tell(new Reconnector.VoteHeard(Deaf));
        }
        Wait(TimeSpan.Zero);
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
        _time.Advance(time);
        ((TestScheduler)Sys.Scheduler).Advance(time);
    }

    private sealed record Asked(object Id);

    /// <summary>Not an actor, because an actor would answer the probe automatically.</summary>
    private sealed class Server(TestProbe probe) : ICanTell
    {
        public void Tell(object message, IActorRef sender) => probe.Ref.Tell(new Asked(((Identify)message).MessageId), sender);
    }
}
