using Akka.Actor;

namespace Akka.Zab.Sample;

/// <summary>The singleton, which records all orders. A real store would refuse a lower fencing token.</summary>
internal sealed class Billing : ReceiveActor
{
    private readonly Ledger _ledger = new("billing");

    public Billing(long fencingToken)
    {
        Console.WriteLine($"billing has the fencing token {fencingToken}");
        Receive<Order>(order =>
        {
            _ledger.Append(order);
            Sender.Tell(new Receipt(order.Account, order.Price));
        });
    }

    protected override void PostStop() => _ledger.Dispose();
}
