using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Tests.Ensemble;

/// <summary>The events derived from the peer's observations and the polls.</summary>
public sealed class EnsembleEventTests
{
    private readonly EventLog _log = new();
    private readonly List<PeerEvent> _observed = [];

    public EnsembleEventTests()
    {
        Observe(-1, PeerEventKind.Serving, 2, epoch: 8);
        Poll(0, States.Of(3, 2));
    }

    private IEnumerable<string> OldestFirst => _log.Events.Reverse().Select(static entry => entry.What + entry.More);

    private void Observe(double second, PeerEventKind kind, int server, int epoch = 0, int successor = 0) =>
        _observed.Add(new PeerEvent(States.Noon.AddSeconds(second), kind, server, epoch, successor));

    private void Poll(int second, EnsembleState state, int unanswered = 0)
    {
        var at = States.Noon.AddSeconds(second);
        var servers = state.Servers.Select(server => server.IsUp && server.Id != unanswered ? server with { LastSeen = at } : server);
        _log.Update(state with { At = at, Servers = [.. servers] }, _observed);
    }

    [Fact]
    public void A_crash_is_listed_once_and_before_the_election_although_the_poll_notices_it_later()
    {
        Observe(1, PeerEventKind.Disconnected, 2);
        Observe(1, PeerEventKind.LeaderLost, 2);
        Observe(1.25, PeerEventKind.Serving, 3, epoch: 9);
        Poll(2, States.Of(3, 3), unanswered: 2);
        Poll(5, States.Of(3, 3, 2));

        Assert.Equal(
            [
                "Server 2, the leader, was lost: it crashed or is unreachable.",
                "Server 3 became the leader after 250 ms without one, epoch 9.",
            ],
            OldestFirst);
    }

    [Theory]
    [InlineData(false, ".", "Server 2 was lost.")]
    [InlineData(true, ", to shut down.", "Server 2 was shut down.")]
    public void A_transfer_is_no_crash_even_if_the_old_leader_is_down_by_the_next_poll(bool stops, string why, string last)
    {
        Observe(1, stops ? PeerEventKind.LeaderStopping : PeerEventKind.ServiceEnded, 2, successor: 3);
        Observe(1.25, PeerEventKind.Serving, 3, epoch: 9);
        Observe(2, PeerEventKind.Disconnected, 2);
        Poll(5, States.Of(3, 3, 2));

        Assert.Equal(
            [
                $"Server 2 handed the leadership over to server 3{why}",
                "Server 3 became the leader after 250 ms without one, epoch 9.", last,
            ],
            OldestFirst);
    }

    [Fact]
    public void Servers_go_down_and_come_back()
    {
        Poll(5, States.Of(3, 2, 3));
        Poll(10, States.Of(3, 2));

        Assert.Equal(["Server 3 was lost.", "Server 3 is back."], OldestFirst);
    }

    [Fact]
    public void A_restart_between_two_polls_is_listed_once()
    {
        Observe(1, PeerEventKind.Disconnected, 3);
        Observe(4, PeerEventKind.Reconnected, 3);
        Poll(5, States.Of(3, 2, 3));
        Poll(10, States.Of(3, 2));

        Assert.Equal(["Server 3 was lost.", "Server 3 is back."], OldestFirst);
    }

    [Fact]
    public void Members_are_added_and_removed()
    {
        Poll(1, States.Of(4, 2));
        Poll(2, States.Of(3, 2));

        Assert.Equal(["Server 4 was added.", "Server 4 was removed."], OldestFirst);
    }

    [Fact]
    public void A_joining_server_lists_no_events()
    {
        var log = new EventLog();
        log.Update(States.Unknown, []);
        log.Update(States.Of(3, 2), _observed);

        Assert.Empty(log.Events);
    }

    [Fact]
    public void A_server_that_is_no_member_shows_the_others()
    {
        Member[] others = [.. Enumerable.Range(2, 3).Select(static id => new Member(id, MemberRole.Participant) { Host = "h" })];
        var state = States.Of(others, 2);

        Assert.Equal((1, 3), (state.Self, state.Up));
        Assert.Contains("one may fail", state.Diagnosis.Detail);
        Assert.NotEqual(0, state.Applied);
    }

    [Fact]
    public void Writes_stop_and_resume()
    {
        Observe(1, PeerEventKind.Disconnected, 3);
        Observe(2, PeerEventKind.LeaderLost, 2);
        Poll(5, States.Of(3, 0, 2, 3));
        Observe(6, PeerEventKind.Reconnected, 3);
        Observe(7, PeerEventKind.Serving, 1, epoch: 9);
        Poll(10, States.Of(3, 1, 2));

        Assert.Equal(
            [
                "Server 3 was lost.", "Server 2, the leader, was lost: it crashed or is unreachable.",
                "Writes have stopped: 1 of 3 servers are left.",
                "Server 3 is back.", "Writes resumed, epoch 9: server 1 leads.",
            ],
            OldestFirst);
    }

    [Fact]
    public void The_events_continue_with_the_peer_of_a_new_actor_system()
    {
        Observe(1, PeerEventKind.LeaderLost, 2);
        Poll(2, States.Of(3, 0, 2, 3));
        var before = OldestFirst.ToList();

        _observed.Clear();
        _log.StartPeer(States.Noon.AddSeconds(60));
        Poll(61, States.Unknown);

        Assert.Equal([.. before, "Server 1 restarted its actor system."], OldestFirst);
        Observe(62, PeerEventKind.Serving, 3, epoch: 9);
        Poll(63, States.Of(3, 3));
        Assert.Contains(OldestFirst, static text => text.Contains("epoch 9"));
        Assert.DoesNotContain(OldestFirst, static text => text.Contains("removed") || text.Contains("added"));
    }
}
