using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Scripts;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>
/// The leader waits for the slow catch-up of all servers with lower ids. Those with higher ids return with all data,
/// and reach only the leader and each other.
/// </summary>
public class ReturningVoterScenarios : Scenario
{
    private static readonly string[] History = [.. Enumerable.Range(1, 11).Select(static i => $"1.{i}")];

    /// <summary>The mutation: whether every round counts as overdue, or none.</summary>
    private bool? _isOverdue;

    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(5, true)]
    [InlineData(5, false)]
    public void A_healthy_majority_does_not_wait_for_the_copy(int voters, bool hasFailover)
    {
        Begin(voters, hasFailover);

        Stage.Until(() => Stage.Server(voters).Serves, seconds: 10);

        Assert.Equal(2, Stage.Status(voters).Epoch);
        Assert.False(Stage.Server(1).Serves);
        AllIsWell();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_mutation_in_which_a_voter_never_counts_itself_is_found(bool hasFailover)
    {
        _isOverdue = false;
        Begin(3, hasFailover);

        Stage.Run(TimeSpan.FromSeconds(10));

        Assert.False(Stage.Server(3).Serves);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Each_return_needs_another_round_unless_a_mutation_keeps_the_last(bool hasFailover, bool isMutated)
    {
        Begin(3, hasFailover);
        // The epoch stays unestablished, so the leader outlasts the departure of server 3.
        Stage.RunUntilSent(3, 2, "FOLLOWERINFO");
        _isOverdue = isMutated ? true : null;

        Stage.LoseAll(3, 2);
        Stage.Unreachable(3, 2);
        Stage.Run(TimeSpan.FromMilliseconds(900));

        Assert.Equal(isMutated, Stage.Status(3).Role != ServerRole.Looking);
        Stage.Until(() => Stage.Server(3).Serves, seconds: 10);
        Assert.Equal((2, 2), (Stage.Status(3).Leader, Stage.Status(3).Epoch));
    }

    private void Begin(int voters, bool hasFailover)
    {
        var options = new StageOptions { Voters = voters, ValueBytes = 70_000, Mutation = Mutate };
        Stage = new(hasFailover ? options : options with { Settings = options.Settings with { Failover = null } });
        var leader = (voters / 2) + 1;
        int[] copying = [.. Enumerable.Range(1, leader - 1)], returning = [.. Enumerable.Range(leader + 1, leader - 1)];
        foreach (var server in returning.Append(leader))
            Stage.Give(server, accepted: 1, current: 1, History, committed: "1.10");
        foreach (var server in copying)
        {
            Stage.Give(server, accepted: 1, current: 1, History[..1]);
            Stage.SlowLinks.Add(leader, server, TimeSpan.FromSeconds(5));
            foreach (var other in returning)
            {
                Stage.Cut(server, other);
                Stage.Cut(other, server);
            }
        }

        Stage.Start([.. copying, leader]);
        Stage.Run(TimeSpan.FromSeconds(6));
        Assert.Equal(copying, Stage.Status(leader).Copying.ToArray());
        Stage.Start(returning);
    }

    private object Mutate(object message)
    {
        if (_isOverdue is { } isOverdue && message is Notification)
            Stage.Server(3).Peer?.Election.IsOverdue = isOverdue;
        return message;
    }
}
