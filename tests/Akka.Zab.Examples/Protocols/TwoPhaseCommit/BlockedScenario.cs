using Akka.Actor;
using Xunit.Abstractions;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

public sealed class BlockedScenario(ITestOutputHelper output) : Scenario(output)
{
    [Fact]
    public void A_participant_is_blocked_while_the_coordinator_is_down()
    {
        var disk = DiskOf<Decision?>("coordinator", null);
        StartAccount("purse", 100);
        StartAccount("till", 0);
        StartCoordinator(disk);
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
