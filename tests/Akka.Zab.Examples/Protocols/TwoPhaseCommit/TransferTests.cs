using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>Tests the coordinator and both participants together.</summary>
public class TransferTests : Story
{
    [Theory]
    [InlineData(100, 70, 30)]
    [InlineData(20, 20, 0)]
    public void Both_accounts_change_or_neither_does(int coins, int inPurse, int inTill)
    {
        var customer = CreateTestProbe("customer");
        var purse = StartAccount(coins);
        var till = StartAccount(0);

        var changes = new Dictionary<IActorRef, int> { [purse] = -30, [till] = +30 };
        Sys.ActorOf(Props.Create(() => new Coordinator(new Disk<Decision?>(null), changes)));

        customer.Says(new GetBalance(), to: purse);
        customer.Hears(inPurse);
        customer.Says(new GetBalance(), to: till);
        customer.Hears(inTill);
    }

    private IActorRef StartAccount(int coins)
    {
        var disk = new Disk<Account>(new Settled(coins));
        return Sys.ActorOf(Props.Create(() => new Participant(disk)));
    }
}
