using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Election rounds that do without a server, as server 1 of three counts them.</summary>
public class ExclusionTests
{
    private static readonly Vote Own = new(1, 5, 1);
    private static readonly Vote Second = new(2, 5, 1);
    private static readonly Vote Best = new(3, 9, 1);

    private readonly ElectionTally tally = new(1, new MajorityQuorum(new ServerSet(1, 2, 3)));

    [Fact]
    public void An_excluded_server_is_neither_voted_for_nor_waited_for()
    {
        tally.Begin(Own, excluded: new ServerSet(3));
        Receive(3, Best);
        Receive(2, Second);

        Assert.Equal((Second, ElectionProgress.Decided), (tally.Vote, tally.Progress(default)));
    }

    [Fact]
    public void An_excluded_server_does_not_count()
    {
        tally.Begin(Own, excluded: new ServerSet(3));
        Receive(3, Own);
        Assert.Equal(ElectionProgress.Open, tally.Progress(default));
    }

    [Fact]
    public void An_exclusion_spreads_within_its_round_and_ends_with_it()
    {
        tally.Begin(Own);
        Receive(3, Best);
        Assert.Equal(ElectionStep.Broadcast, Receive(2, Second, excluded: new ServerSet(3)));
        Assert.Equal(Second, tally.Vote);

        Receive(3, Best, round: 2);
        Assert.Equal(Best, tally.Vote);
    }

    [Fact]
    public void A_server_that_abstains_stands_in_no_round()
    {
        tally.Abstains = true;
        tally.Begin(Own with { Zxid = 99 });
        Assert.Equal(Vote.None, tally.Vote);

        Receive(2, Second, round: 2);
        Assert.Equal((Second, true), (tally.Vote, tally.Excluded.Contains(1)));
    }

    [Fact]
    public void The_answers_of_a_server_that_knows_no_exclusions_get_no_answer()
    {
        tally.Begin(Own, excluded: new ServerSet(3));

        Assert.Equal(ElectionStep.Reply, Receive(2, Best));
        var answer = new Notification(2, ServerRole.Looking, 1, Best, IsAnswer: true);
        Assert.Equal(ElectionStep.None, tally.Receive(answer));
    }

    [Fact]
    public void A_round_that_times_out_is_followed_by_one_without_its_candidate_only_if_the_others_are_a_quorum()
    {
        tally.Begin(Own);
        Receive(3, Best);
        Assert.Null(tally.ExcludedAfterTimeout());

        Receive(2, Second);
        Assert.Equal(new ServerSet(3), tally.ExcludedAfterTimeout());

        tally.Begin(Own, excluded: new ServerSet(3));
        Assert.Equal(default(ServerSet), tally.ExcludedAfterTimeout());
    }

    private ElectionStep Receive(int from, Vote vote, int round = 1, ServerSet excluded = default) =>
        tally.Receive(new Notification(from, ServerRole.Looking, round, vote) { Excluded = excluded });
}
