using Akka.Zab.History;
using Akka.Zab.Simulation.Scripts;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>Servers start without the data that their backups have. Script 79 shows an older copy.</summary>
public class BackupEvidenceScenarios : Scenario
{
    [Fact]
    public void Empty_servers_wait_until_an_operator_begins_a_new_ensemble()
    {
        ServeAndLoseAll(voters: 3);

        Stage.Start(1, 2, 3);
        Stage.Run(TimeSpan.FromSeconds(30));
        Assert.DoesNotContain(Stage.Servers, static server => server.Serves);

        Lose(1);
        Stage.Force(1, new RecoveryCommand(100, IsRestore: false, IsAlone: false));
        AllIsWell();
        Assert.Equal(101, Stage.Status(Stage.Leader!.Id).Epoch);
    }

    [Fact]
    public void An_empty_single_server_names_the_loss_and_the_way_to_a_fresh_start()
    {
        ServeAndLoseAll(voters: 1);

        Stage.Start(1);
        Stage.Run(TimeSpan.FromSeconds(1));

        Assert.Matches("is empty, but this server's backups reach .*'zab begin'", Assert.Single(Stage.Failures).Item2);
        Assert.Empty(Stage.Disk(1).Rows);
    }

    [Fact]
    public void A_first_server_without_data_waits_for_its_ensemble()
    {
        ServeAndLoseAll(voters: 1, spares: 1);
        Stage.Server(1).LacksJoin = true;

        Stage.Start(1);
        Stage.Run(TimeSpan.FromSeconds(30));

        Assert.True(Stage.Server(1) is { IsUp: true, Serves: false });
    }

    [Fact]
    public void Servers_with_their_data_keep_their_votes()
    {
        Stage = new Stage(new StageOptions { HasBackups = true });
        Serve(1, 2, 3);
        Connect("a", 3);
        Stage.Settle();
        for (var id = 1; id <= 3; id++)
            Lose(id);

        AllIsWell(except: 3);

        Assert.NotEqual(0, Stage.Server(1).Stored.BackedUp);
    }

    private void ServeAndLoseAll(int voters, int spares = 0)
    {
        Stage = new Stage(new StageOptions { Voters = voters, Spares = spares, HasBackups = true });
        int[] all = [.. Enumerable.Range(1, voters)];
        Serve(all);
        Connect("a", 1).Leave();
        Stage.Settle();
        foreach (var id in all)
        {
            Lose(id);
            Stage.Disk(id).Wipe();
        }
    }
}
