using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

internal sealed class ThreePhaseScenario(Action<string> print) : Scenario(print)
{
    public override void Succeed()
    {
        StartTransfer();
        Deliver();

        ExpectBalances(purse: 70, till: 30);
        Print("both accounts have committed");
    }

    public override void Fail()
    {
        StartTransfer();
        Deliver(packet => packet.Message is not PreCommit);

        Print("the network cuts off the till");
        Deliver(packet => packet.To != "till");
        Lose(packet => packet.To == "till");
        Crash("coordinator");
        Pass(Participant.ResponseTimeout);
        Print("both participants time out, and decide alone");

        ExpectBalances(purse: 70, till: 0);
        Print("the purse has committed, and the till has aborted: 30 coins are lost");
    }

    private void StartTransfer()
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
    }

    private void ExpectBalances(int purse, int till)
    {
        Link("customer", "purse").Tell(new GetBalance());
        Link("customer", "till").Tell(new GetBalance());
        Deliver();
        Assert.Equal([$"  purse -> customer: {purse}", $"  till -> customer: {till}"], Trace[^2..]);
    }
}
