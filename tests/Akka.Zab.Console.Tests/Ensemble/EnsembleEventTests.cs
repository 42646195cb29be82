using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Tests.Ensemble;

/// <summary>The events derived from two polls of the ensemble.</summary>
public sealed class EnsembleEventTests
{
    static string[] Between(EnsembleState before, EnsembleState now, int lastLeader, int? election = null) =>
    [
        .. EnsembleEvent.Between(before, now, lastLeader, election is { } ms ? TimeSpan.FromMilliseconds(ms) : null)
            .Select(static entry => entry.What + entry.More),
    ];

    [Fact]
    public void A_lost_leader_is_reported_once()
    {
        var (before, between, after) = (States.Of(3, 3), States.Of(3, 0, 3), States.Of(3, 2, 3));

        Assert.Empty(Between(before, between, 3));
        Assert.Equal(["Server 2 became the leader after an election of 190 ms, epoch 9: server 3 was lost."], Between(between, after, 3, 190));
        Assert.Equal(["Server 2 became the leader, epoch 9: server 3 was lost."], Between(before, after, 3));
    }

    [Fact]
    public void A_leadership_transfer_reports_no_lost_server() =>
        Assert.Equal(["Server 1 became the leader, epoch 8."], Between(States.Of(3, 2), States.Of(3, 1), 2));

    [Fact]
    public void Servers_go_down_and_come_back()
    {
        Assert.Equal(["Server 3 was lost."], Between(States.Of(3, 2), States.Of(3, 2, 3), 2));
        Assert.Equal(["Server 3 is back."], Between(States.Of(3, 2, 3), States.Of(3, 2), 2));
    }

    [Fact]
    public void Members_are_added_and_removed()
    {
        Assert.Equal(["Server 4 was added."], Between(States.Of(3, 2), States.Of(4, 2), 2));
        Assert.Equal(["Server 4 was removed."], Between(States.Of(4, 2), States.Of(3, 2), 2));
        // A joining server has only just learned the members.
        Assert.Empty(Between(States.Unknown, States.Of(3, 2), 0));
    }

    [Fact]
    public void A_server_that_is_no_member_shows_the_others()
    {
        Member[] others = [.. Enumerable.Range(2, 3).Select(static id => new Member(id, MemberRole.Participant) { Host = "h" })];
        var state = States.Of(others, 2);

        Assert.Equal((1, 3, 1), (state.Self, state.Up, state.Spare));
        Assert.NotEqual(0, state.Applied);
    }

    [Fact]
    public void Writes_stop_and_resume()
    {
        Assert.Equal(
            ["Server 2, the leader, was lost.", "Writes have stopped: 1 of 3 servers are left."],
            Between(States.Of(3, 2, 3), States.Of(3, 0, 2, 3), 2));
        Assert.Equal(["Writes resumed, epoch 9: server 2 leads.", "Server 2 is back."], Between(States.Of(3, 0, 2, 3), States.Of(3, 2, 3), 2));
    }
}
