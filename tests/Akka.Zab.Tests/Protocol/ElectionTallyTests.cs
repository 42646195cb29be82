using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

public class ElectionTallyTests
{
    private static readonly MajorityQuorum ThreeServers = new(new ServerSet(1, 2, 3));

    [Theory]
    [InlineData(2, 100, 1, 1, 100, 9, true)] // the later epoch
    [InlineData(1, 101, 1, 1, 100, 9, true)] // the longer history
    [InlineData(1, 100, 9, 1, 100, 1, true)] // the greater id
    [InlineData(1, 100, 1, 1, 100, 1, false)] // a vote is not better than itself
    [InlineData(1, 999, 9, 2, 0, 1, false)] // an epoch outweighs any length
    public void The_better_vote_has_the_later_epoch_then_the_longer_history_then_the_greater_id(
        int epoch, long zxid, int leader, int otherEpoch, long otherZxid, int otherLeader, bool better)
    {
        var vote = new Vote(leader, zxid, epoch);
        var other = new Vote(otherLeader, otherZxid, otherEpoch);

        Assert.Equal(better, vote.IsBetterThan(other));
        if (better)
            Assert.False(other.IsBetterThan(vote));
    }

    [Fact]
    public void An_election_is_decided_at_once_when_every_server_that_can_be_reached_agrees()
    {
        var tally = Begin(3);

        tally.Receive(Looking(1, 1, new Vote(3, 0, 0)));
        Assert.Equal(ElectionProgress.QuorumAgrees, tally.Progress(default));

        tally.Receive(Looking(2, 1, new Vote(3, 0, 0)));
        Assert.Equal(ElectionProgress.Decided, tally.Progress(default));
    }

    [Fact]
    public void A_server_that_cannot_be_reached_is_not_waited_for()
    {
        var tally = Begin(2);

        tally.Receive(Looking(1, 1, new Vote(2, 0, 0)));

        Assert.Equal(ElectionProgress.QuorumAgrees, tally.Progress(default));
        Assert.Equal(ElectionProgress.Decided, tally.Progress(new ServerSet(3)));
    }

    [Fact]
    public void No_quorum_no_leader_even_if_nobody_else_can_be_reached()
    {
        var tally = Begin(2);

        Assert.Equal(ElectionProgress.Open, tally.Progress(new ServerSet(1, 3)));
    }

    [Fact]
    public void A_better_vote_is_taken_over_and_told()
    {
        var tally = Begin(1);

        var step = tally.Receive(Looking(2, 1, new Vote(2, 0, 0)));

        Assert.Equal(ElectionStep.Broadcast, step);
        Assert.Equal(2, tally.Vote.Leader);
    }

    [Fact]
    public void A_worse_vote_is_answered_with_the_own()
    {
        var tally = Begin(3);

        Assert.Equal(ElectionStep.Reply, tally.Receive(Looking(1, 1, new Vote(1, 0, 0))));
        Assert.Equal(3, tally.Vote.Leader);
    }

    [Fact]
    public void A_vote_of_an_earlier_round_is_answered_and_not_counted()
    {
        var tally = Begin(1);
        tally.Begin(new Vote(1, 0, 0));

        Assert.Equal(ElectionStep.Reply, tally.Receive(Looking(2, 1, new Vote(1, 0, 0))));
        Assert.Equal(ElectionProgress.Open, tally.Progress(default));
    }

    [Fact]
    public void A_later_round_makes_the_votes_of_this_one_void()
    {
        var tally = Begin(2);
        tally.Receive(Looking(1, 1, new Vote(2, 0, 0)));

        var step = tally.Receive(Looking(3, 7, new Vote(1, 5, 0)));

        Assert.Equal(ElectionStep.Broadcast, step);
        Assert.Equal(7, tally.Round);
        Assert.Equal(new Vote(1, 5, 0), tally.Vote);
        Assert.Equal(new ServerSet(2, 3), tally.Agreeing);
    }

    [Fact]
    public void A_later_round_does_not_bring_back_a_vote_that_was_taken_over_in_this_one()
    {
        var tally = Begin(1);
        tally.Receive(Looking(3, 1, new Vote(3, 50, 0)));

        tally.Receive(Looking(2, 2, new Vote(2, 0, 0)));

        Assert.Equal(new Vote(2, 0, 0), tally.Vote);
    }

    /// <summary>
    /// Servers 1 to 3: one that votes (V), has lost its vote with its disk (N) or is being brought up to date (L), is to
    /// begin without the others (B), or is missing (-).
    /// </summary>
    [Theory]
    [InlineData("VV-", 5, true, false)]
    [InlineData("VVN", 5, true, false)]
    [InlineData("VN-", 5, false, false)] // the third may hold what the second has forgotten
    [InlineData("VNN", 5, false, false)]
    [InlineData("VLN", 0, false, false)]
    [InlineData("NN-", 0, false, false)]
    [InlineData("NNN", 0, true, true)]
    [InlineData("VNN", 0, true, true)] // the first had begun already
    [InlineData("BN-", 0, true, true)]
    [InlineData("BNN", 5, true, true)]
    [InlineData("BL-", 5, true, true)]
    [InlineData("VB-", 5, true, true)]
    [InlineData("B--", 5, false, false)]
    public void Only_servers_that_remember_decide_unless_an_ensemble_begins(
        string servers, long zxid, bool elects, bool founds)
    {
        var best = new Vote(1, zxid, servers[0] == 'N' ? Vote.OfNewServer : 0);
        var tally = new ElectionTally(1, ThreeServers);
        tally.Begin(best, StateOf(servers[0]));
        for (var server = 2; server <= 3; server++)
        {
            if (servers[server - 1] != '-')
                tally.Receive(Looking(server, 1, best) with { Eligibility = StateOf(servers[server - 1]) });
        }

        Assert.Equal(elects, tally.Progress(default) != ElectionProgress.Open);
        Assert.Equal(founds, tally.Bootstraps);
    }

    private static VoteState StateOf(char letter) => letter switch
    {
        'V' => VoteState.Held,
        'N' => VoteState.New,
        'L' => VoteState.Lost,
        _ => VoteState.Begins,
    };

    [Fact]
    public void A_running_leader_is_joined_when_a_quorum_follows_it_and_it_says_so_itself()
    {
        var tally = Begin(1);

        tally.Receive(new Notification(2, ServerRole.Following, 9, new Vote(3, 0, 4)));
        Assert.Null(tally.RunningLeader());

        tally.Receive(new Notification(3, ServerRole.Leading, 9, new Vote(3, 7, 5)));
        Assert.Equal(3, tally.RunningLeader()!.Sender);
    }

    [Fact]
    public void A_leader_that_nobody_follows_is_not_joined()
    {
        var tally = Begin(1);

        tally.Receive(new Notification(3, ServerRole.Leading, 9, new Vote(3, 0, 0)));

        Assert.Null(tally.RunningLeader());
    }

    [Fact]
    public void An_overdue_round_counts_its_voters_for_a_leader_but_not_those_that_follow_another()
    {
        var tally = new ElectionTally(1, new MajorityQuorum(new ServerSet(1, 2, 3, 4, 5)));
        tally.Begin(new Vote(1, 0, 0));
        tally.IsOverdue = true;
        tally.Receive(new Notification(5, ServerRole.Leading, tally.Round, new Vote(5, 0, 0)));

        tally.Receive(new Notification(2, ServerRole.Following, tally.Round, new Vote(4, 0, 0)));
        Assert.Null(tally.RunningLeader());

        tally.Receive(Looking(3, tally.Round, new Vote(3, 0, 0)));
        Assert.Equal(5, tally.RunningLeader()?.Sender);
    }

    [Fact]
    public void Followers_of_a_leader_that_is_looking_again_are_not_believed()
    {
        var tally = Begin(1);
        tally.Receive(new Notification(3, ServerRole.Leading, 9, new Vote(3, 0, 0)));

        tally.Receive(Looking(3, 10, new Vote(3, 0, 0)));
        tally.Receive(new Notification(2, ServerRole.Following, 9, new Vote(3, 0, 0)));

        Assert.Null(tally.RunningLeader());
    }

    [Fact]
    public void A_server_without_a_vote_is_not_counted()
    {
        var tally = Begin(2);

        tally.Receive(Looking(9, 1, new Vote(2, 0, 0)));

        Assert.Equal(new ServerSet(2), tally.Agreeing);
    }

    [Fact]
    public void A_server_without_a_vote_learns_and_never_answers_so_that_no_two_servers_answer_each_other_for_ever()
    {
        var tally = new ElectionTally(9, ThreeServers);
        tally.Begin(Vote.None);

        Assert.Equal(ElectionStep.None, tally.Receive(Looking(3, 1, new Vote(3, 0, 0))));
        Assert.Equal(ElectionStep.None, tally.Receive(Looking(1, 1, new Vote(1, 0, 0))));
        Assert.Equal(ElectionStep.None, tally.Receive(Looking(8, 1, default)));
        Assert.Equal(3, tally.Vote.Leader);
        Assert.Equal(ElectionStep.Reply, Begin(3).Receive(Looking(9, 1, default)));
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Whatever_the_order_of_arrival_all_servers_elect_the_same_and_best()
    {
        // The server with the longest history is neither the first nor the last by id.
        Vote[] own = [new(1, 10, 1), new(2, 30, 1), new(3, 20, 1)];
        var outcomes = new AllOrders(own).Explore();

        Assert.True(outcomes.Runs > 1000, $"only {outcomes.Runs} orders were tried");
        Assert.Equal([2], outcomes.Leaders);
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Whatever_the_order_of_arrival_a_tie_goes_to_the_greatest_id()
    {
        Vote[] own = [new(1, 10, 1), new(2, 10, 1), new(3, 10, 1)];

        Assert.Equal([3], new AllOrders(own).Explore().Leaders);
    }

    private static ElectionTally Begin(int self)
    {
        var tally = new ElectionTally(self, ThreeServers);
        tally.Begin(new Vote(self, 0, 0));
        return tally;
    }

    private static Notification Looking(int sender, long round, Vote vote) =>
        new(sender, ServerRole.Looking, round, vote);

    /// <summary>
    /// Three servers that begin an election at once, and every order in which their messages can arrive when those
    /// between two servers stay in order. Each run is played anew from its list of choices.
    /// </summary>
    private sealed class AllOrders(Vote[] own)
    {
        private readonly SortedSet<int> leaders = [];
        private int runs;

        public (int Runs, int[] Leaders) Explore()
        {
            var choices = new List<(int Taken, int Of)>();
            do
            {
                Play(choices);
                runs++;
                while (choices.Count > 0 && choices[^1].Taken == choices[^1].Of - 1)
                    choices.RemoveAt(choices.Count - 1);
                if (choices.Count > 0)
                    choices[^1] = choices[^1] with { Taken = choices[^1].Taken + 1 };
            }
            while (choices.Count > 0 && runs < 200_000);
            return (runs, [.. leaders]);
        }

        private void Play(List<(int Taken, int Of)> choices)
        {
            var tallies = new ElectionTally[3];
            var channels = new Queue<Notification>[9];
            for (var i = 0; i < 9; i++)
                channels[i] = new Queue<Notification>();
            for (var i = 0; i < 3; i++)
            {
                tallies[i] = new ElectionTally(i + 1, ThreeServers);
                tallies[i].Begin(own[i]);
            }

            for (var i = 0; i < 3; i++)
                Broadcast(i);

            for (var step = 0; ; step++)
            {
                var ready = Enumerable.Range(0, 9).Where(c => channels[c].Count > 0).ToArray();
                if (ready.Length == 0)
                    break;
                if (step == choices.Count)
                    choices.Add((0, ready.Length));
                var channel = ready[choices[step].Taken];
                var to = channel % 3;
                var notification = channels[channel].Dequeue();
                var next = tallies[to].Receive(notification);
                if (next.HasFlag(ElectionStep.Broadcast))
                    Broadcast(to);
                else if (next.HasFlag(ElectionStep.Reply))
                    channels[(to * 3) + notification.Sender - 1].Enqueue(Say(to));
            }

            foreach (var tally in tallies)
            {
                Assert.Equal(ElectionProgress.Decided, tally.Progress(default));
                leaders.Add(tally.Vote.Leader);
            }

            void Broadcast(int from)
            {
                for (var to = 0; to < 3; to++)
                {
                    if (to != from)
                        channels[(from * 3) + to].Enqueue(Say(from));
                }
            }

            Notification Say(int from) => Looking(from + 1, tallies[from].Round, tallies[from].Vote);
        }
    }
}
