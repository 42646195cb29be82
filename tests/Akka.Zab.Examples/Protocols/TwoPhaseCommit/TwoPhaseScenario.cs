using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

internal sealed class TwoPhaseScenario(Action<string> print) : Scenario(print)
{
    public override void Succeed()
    {
        StartTransfer();
        Deliver();

        Link("customer", "purse").Tell(new GetBalance());
        Link("customer", "till").Tell(new GetBalance());
        Deliver();
        Assert.Equal(["  purse -> customer: 70", "  till -> customer: 30"], Trace[^2..]);
        Print("both accounts have committed");
    }

    public override void Fail()
    {
        var disk = StartTransfer();
        Deliver(packet => packet.Message is not Decision);

        Crash("coordinator");
        Lose(packet => packet.From == "coordinator");
        Link("customer", "purse").Tell(new GetBalance());
        Deliver();
        Pass(TimeSpan.FromDays(365));
        Deliver();
        Assert.DoesNotContain(Trace, line => line.Contains("purse -> customer"));
        Print("after a year, the purse is still blocked: it can neither commit nor abort");

        Print("coordinator restarts");
        StartCoordinator(disk);
        Deliver();
        Assert.Contains("  purse -> customer: 70", Trace);
    }

    /// <summary>Returns the coordinator's disk.</summary>
    private Disk<Decision?> StartTransfer()
    {
        var disk = DiskOf<Decision?>("coordinator", null);
        StartAccount("purse", 100);
        StartAccount("till", 0);
        Print("coordinator stores an abort before it asks, so that a crash before its decision aborts the transfer");
        StartCoordinator(disk);
        return disk;
    }

    private void StartAccount(string name, int coins)
    {
        var disk = DiskOf<Account>(name, new Settled(coins));
        Start(name, Props.Create(() => new Participant(disk)));
    }

    private void StartCoordinator(Disk<Decision?> disk)
    {
        var changes = new Dictionary<IActorRef, int>
        {
            [Link("coordinator", "purse")] = -30,
            [Link("coordinator", "till")] = +30,
        };
        Start("coordinator", Props.Create(() => new Coordinator(disk, changes)));
    }

    private Disk<T> DiskOf<T>(string party, T content) => new(content, written => Print($"{party} stores {written}"));
}
