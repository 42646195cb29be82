using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Mutations;
using Akka.Zab.Simulation.Scripts;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>
/// A vote is no promise: a server may vote in an election, and then commit writes with the server that this election
/// excluded. The winner lacks those writes, so it must not count the promise of the excluded server.
/// </summary>
public class ExclusionScenarios : Scenario
{
    [Fact]
    public void The_promise_of_an_excluded_server_with_a_better_log_does_not_count()
    {
        ExcludedServerCommitsAndPromises();

        Stage.Deliver<AckEpoch>(3, 2);

        AllIsWell();
    }

    [Fact]
    public void The_mutation_that_counts_this_promise_is_found()
    {
        Stage = new Stage(new StageOptions { Mutation = new CountExcludedPromise().Alter });
        ExcludedServerCommitsAndPromises();

        var found = Assert.Throws<SimulationFailedException>(() => Stage.Deliver<AckEpoch>(3, 2));

        Assert.StartsWith("LeaderCompleteness does not hold: server 2", found.Message, StringComparison.Ordinal);
    }

    private void ExcludedServerCommitsAndPromises()
    {
        Serve(1, 2, 3);
        Connect("a", 3);

        // The leader is silent, so the others elect server 2 without it. Only the vote of 2 stays in flight to 3.
        Stage.Crash(3);
        Stage.RunUntilSent(1, 2, "VOTE");
        Stage.Start(3);
        Stage.DeliverAll(1, 2);
        Stage.DeliverAll(2, 1);
        while (Stage.Status(2).Role != ServerRole.Leading)
            Stage.Deliver(1, 2);
        Stage.Cut(1, 2);
        Stage.LoseAll(1, 3);

        // Server 1 restarts before it has promised anything, elects server 3, and commits a write with it.
        Stage.Crash(1);
        Stage.Start(1);
        Stage.Unreachable(1, 2);
        Stage.Unreachable(3, 2);
        Exchange(3, 1);
        var client = Stage.Client("b");
        client.Connect(Stage.Server(3));
        Exchange(3, 1);
        Create(client, "/x");
        Exchange(3, 1);
        Assert.True(IsAcknowledged("/x"));

        // Server 3 loses its quorum, gets the old vote, and joins server 2, which is still in discovery.
        Stage.Crash(1);
        Stage.Unreachable(3, 1);
        Stage.RunUntilSent(3, 2, "ACKEPOCH");
    }
}
