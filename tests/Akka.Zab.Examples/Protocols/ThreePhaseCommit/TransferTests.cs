using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>Tests the coordinator and both participants together, with the clock stopped.</summary>
public class TransferTests : Story
{
    [Theory]
    [InlineData(100, 70, 30)]
    [InlineData(20, 20, 0)]
    public void Without_failures_no_timeout_is_needed(int coins, int inPurse, int inTill)
    {
        var customer = CreateTestProbe("customer");
        var purse = Sys.ActorOf(Props.Create(() => new Participant(coins)));
        var till = Sys.ActorOf(Props.Create(() => new Participant(0)));

        var changes = new Dictionary<IActorRef, int> { [purse] = -30, [till] = +30 };
        Sys.ActorOf(Props.Create(() => new Coordinator(changes)));

        customer.Says(new GetBalance(), to: purse);
        customer.Hears(inPurse);
        customer.Says(new GetBalance(), to: till);
        customer.Hears(inTill);
    }
}
