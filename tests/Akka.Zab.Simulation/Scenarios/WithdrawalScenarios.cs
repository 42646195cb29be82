using Akka.Zab.Protocol;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>An elected server has withdrawn, because it cannot write. The others must not wait for it again.</summary>
public class WithdrawalScenarios : Scenario
{
    [Fact]
    public void A_server_that_withdrew_stays_excluded_when_its_later_epoch_ends_the_next_leadership()
    {
        Stage.Give(3, 5, 0, [], "0.0", "0.0");
        Stage.Stall(3, isStalled: true);
        Stage.Start(1, 2, 3);
        Stage.RunUntilSent(3, 1, "LINK BROKEN");
        Stage.DeliverAll(3, 1);

        Stage.Settle();

        Assert.Equal(ServerRole.Leading, Stage.Status(2).Role);
        Assert.True(Stage.Status(2).Serving);
        Assert.Equal(7, Stage.Status(2).Epoch);
    }
}
