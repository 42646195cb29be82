using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Scripts;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>A server is started without its list of members. Scripts 75 and 76 show the plain cases.</summary>
public class RanAloneScenarios : Scenario
{
    private const int Spare = 4;

    // Only servers that can be reconfigured have addresses, and so record their members.
    public RanAloneScenarios() => Stage = new Stage(new StageOptions { Spares = 1 });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replacement_with_a_write_stops_and_the_others_keep_their_data(bool othersServe)
    {
        ServeAndWrite();
        Replace(1, hasClient: true);
        if (!othersServe)
            Restart(2, 3);

        Stage.Start(1);
        Stage.Run(TimeSpan.FromSeconds(20));

        AssertOnlyStops(1, "move the folder /data/1 away");
        Assert.True(Stage.Server(2).Serves && Has(2, "/x"));
    }

    /// <summary>The write is on servers 1 and 3, so a quorum of 1 and 2 would lose it.</summary>
    [Fact]
    public void A_replacement_without_a_write_has_no_vote_and_catches_up()
    {
        Serve(1, 2, 3);
        Lose(2);
        Create(Connect("a", 3), "/x");
        Stage.Until(() => IsAcknowledged("/x"));
        Lose(3);
        Replace(1, hasClient: false);

        Stage.Start(1, 2);
        Stage.Run(TimeSpan.FromSeconds(20));

        Assert.Null(Stage.Leader);
        AllIsWell(except: Spare);
        Assert.Equal(0, Stage.Server(1).Stored.Marks.LoneEpoch);
    }

    [Fact]
    public void A_replacement_does_not_win_the_forced_recovery_of_another_server()
    {
        ServeAndWrite();
        Lose(2);
        Lose(3);
        Replace(1, hasClient: true);
        Stage.Force(2, new RecoveryCommand(100, IsRestore: false, IsAlone: false));

        Stage.Start(1, 2);
        Stage.Run(TimeSpan.FromSeconds(20));

        AssertOnlyStops(1, "has run alone");
    }

    [Fact]
    public void A_former_member_with_a_mark_starts_alone_but_not_among_others()
    {
        ServeAndWrite();
        Lose(1);
        Stage.Server(1).Stored.Marks.LoneEpoch = 1;
        RunAlone(1);

        Stage.Start(1);
        Stage.Settle();

        AssertOnlyStops(1, "whose other voters are 2, 3");
    }

    [Fact]
    public void After_zab_rejoin_a_former_member_catches_up()
    {
        ServeAndWrite();
        Lose(1);
        Stage.Server(1).Stored.Marks.LoneEpoch = 1;
        RunAlone(1);
        Stage.Disk(1).Put(new VoteChanged(VoteState.Lost, 1));

        AllIsWell(except: Spare);
    }

    /// <summary>The epoch stays small, so only the stored command tells it from a replacement.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_survivor_of_zab_begin_leads_a_former_member(bool isRestore)
    {
        ServeAndWrite();
        Lose(2);
        Lose(3);
        ContinueAlone(1, isRestore);

        Stage.Start(1, 2);
        Stage.Until(() => Stage.Server(2).Serves || Stage.Failures.Count > 0);

        if (isRestore)
            AssertOnlyStops(1, "has run alone");
        else
            Assert.Equal((1, null), (Stage.Leader?.Id, Stage.Server(1).Stored.Marks.Command));
    }

    [Fact]
    public void A_survivor_stops_if_the_others_still_serve()
    {
        ServeAndWrite();
        ContinueAlone(1, isRestore: false);
        var epoch = Stage.Status(3).Epoch;

        Stage.Start(1);
        Stage.Run(TimeSpan.FromSeconds(2));

        AssertOnlyStops(1, "has run alone");
        Assert.Equal((3, epoch), (Stage.Leader?.Id, Stage.Status(3).Epoch));
    }

    [Fact]
    public void A_single_server_grows_although_it_crashes_while_it_stores_the_first_epoch()
    {
        Stage.Disk(2).Wipe();
        Stage.Disk(3).Wipe();
        Replace(1, hasClient: true);
        Stage.Safety.Loss.Given(["2.1"], 0);
        Stage.Start(1, 2, 3);
        Stage.Stall(1, isStalled: true);
        while (Stage.Server(1).Peer is not { Role: Leading, History.CurrentEpoch: > 2 })
        {
            if (Stage.Disk(1).Pending > 0)
                Stage.Flush(1);
            Stage.Run(TimeSpan.FromMilliseconds(10));
        }

        Lose(1);
        Stage.Stall(1, isStalled: false);

        AllIsWell(except: Spare);
        Assert.Equal(1, Stage.Server(2).Tree.SessionCount);
    }

    [Fact]
    public void A_mark_from_before_the_current_epoch_is_ignored()
    {
        ServeAndWrite();
        Restart(1, 2, 3);
        AllIsWell(except: Spare);
        Lose(1);
        Stage.Server(1).Stored.Marks.LoneEpoch = 1;

        AllIsWell(except: Spare);
    }

    private void ServeAndWrite()
    {
        Serve(1, 2, 3);
        Create(Connect("a", 3), "/x");
        Stage.Until(() => IsAcknowledged("/x"));
    }

    private void Replace(int id, bool hasClient)
    {
        if (Stage.Server(id).IsUp)
            Lose(id);
        Stage.Disk(id).Wipe();
        RunAlone(id);
        RunAlone(id, hasClient);
    }

    private void ContinueAlone(int id, bool isRestore)
    {
        Lose(id);
        Stage.Force(id, new RecoveryCommand(3, isRestore, IsAlone: true));
        RunAlone(id);
        RunAlone(id);
    }

    private void RunAlone(int id, bool hasClient = false)
    {
        Stage.StartAlone(id);
        Stage.Until(() => Stage.Server(id).Serves);
        if (hasClient)
            Connect("probe", id).Leave();
        Stage.Settle();
        Lose(id);
    }

    private void Restart(params int[] ids)
    {
        foreach (var id in ids)
            Lose(id);
        Stage.Start(ids);
    }

    private void AssertOnlyStops(int id, string text)
    {
        var (stopped, reason) = Assert.Single(Stage.Failures);
        Assert.Equal(id, stopped);
        Assert.Contains(text, reason, StringComparison.Ordinal);
    }
}
