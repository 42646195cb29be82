using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>The sequence jump of a forced recovery.</summary>
public class SequenceJumpScenarios : Scenario
{
    /// <summary>All logs are equal, so server 3 leads the recovery, wherever the command was run.</summary>
    [Theory, InlineData(1, false), InlineData(1, true), InlineData(3, false), InlineData(3, true)]
    public void Counters_jump_unless_the_operator_has_chosen(int forced, bool keepsSequences)
    {
        Serve(1, 2, 3);
        var client = Connect("a", 3);
        Create(client, "/x");
        Stage.Settle();
        client.Leave();
        for (var id = 1; id <= 3; id++)
            Lose(id);

        Stage.Force(forced, new(100, IsRestore: false, IsAlone: false) { KeepsSequences = keepsSequences });
        AllIsWell();

        Assert.Equal(3, Stage.Leader!.Id);
        Assert.True(Stage.Server(2).Tree.TryGet("/", out var root));
        Assert.Equal(keepsSequences, ((Parent)root.Body!).Creations < 1_000_000);
    }

    /// <summary>The recovery deletes a lock node beside the lost znode, so only the counter would show it.</summary>
    [Fact]
    public void A_server_with_a_later_znode_stops_and_keeps_it()
    {
        Serve(1, 2, 3);
        var client = Connect("a", 3);
        Create(client, "/lock", CreateMode.Ephemeral);
        Stage.Settle();
        Lose(1);
        Create(client, "/later");
        Stage.Settle();
        // The next proposal records that the znode is committed.
        client.Send(new SetData("/later", [1]));
        Stage.Settle();
        client.Leave();
        Lose(2);
        Lose(3);
        var last = Stage.Server(2).Stored.History.Last;
        Stage.Disk(2).Put(new VoteChanged(VoteState.Lost, 0));
        Stage.Disk(3).Wipe();
        Stage.Force(1, new RecoveryCommand(100, IsRestore: false, IsAlone: false));

        Stage.Start(1, 2, 3);
        Stage.Run(TimeSpan.FromSeconds(5));

        var (stopped, reason) = Assert.Single(Stage.Failures);
        Assert.Equal(2, stopped);
        Assert.Contains("lacks a committed change of /.", reason, StringComparison.Ordinal);
        Assert.Equal(last, Stage.Server(2).Stored.History.Last);
    }
}
