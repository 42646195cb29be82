using Akka.Actor;
using Xunit.Abstractions;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

public sealed class SplitScenario(ITestOutputHelper output) : Scenario(output)
{
    [Fact]
    public void A_partition_splits_the_decision()
    {
        var (toTill, toPurse) = (Link("purse", "till"), Link("till", "purse"));
        Start("purse", Props.Create(() => new Participant(100, toTill)));
        Start("till", Props.Create(() => new Participant(0, toPurse)));
        var changes = new Dictionary<IActorRef, int>
        {
            [Link("coordinator", "purse")] = -30,
            [Link("coordinator", "till")] = +30,
        };
        Start("coordinator", Props.Create(() => new Coordinator(changes)));
        Deliver(packet => packet.Message is not PreCommit);

        Print("the network cuts off the till");
        Deliver(packet => packet.To != "till");
        Lose(packet => packet.To == "till");
        Crash("coordinator");
        Pass(Participant.ResponseTimeout);
        Print("both participants time out, and decide alone");

        Link("customer", "purse").Tell(new GetBalance());
        Link("customer", "till").Tell(new GetBalance());
        Deliver();
        Assert.Equal(["  purse -> customer: 70", "  till -> customer: 0"], Trace[^2..]);
        Print("the purse has committed, and the till has aborted: 30 coins are lost");
    }
}
