using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>
/// Tests two participants that voted yes. Probes stand in for the coordinator and for the network between them.
/// </summary>
public class ParticipantTests : Story
{
    private readonly TestProbe coordinator, network, customer;
    private readonly IActorRef purse, till;

    public ParticipantTests()
    {
        coordinator = CreateTestProbe("coordinator");
        network = CreateTestProbe("network");
        customer = CreateTestProbe("customer");
        purse = Sys.ActorOf(Props.Create(() => new Participant(100, network)));
        till = Sys.ActorOf(Props.Create(() => new Participant(0, network)));

        coordinator.Says(new CanCommit(-30), to: purse);
        coordinator.Says(new CanCommit(+30), to: till);
        coordinator.Hears(new Yes());
        coordinator.Hears(new Yes());
    }

    [Fact]
    public void When_the_coordinator_dies_after_the_votes_the_participants_abort()
    {
        Crash(coordinator);

        Pass(Participant.ResponseTimeout);

        AssertBalances(purse: 100, till: 0);
    }

    [Fact]
    public void When_the_coordinator_dies_after_PreCommit_the_participants_commit()
    {
        coordinator.Says(new PreCommit(), to: purse);
        coordinator.Says(new PreCommit(), to: till);
        Crash(coordinator);

        Pass(Participant.ResponseTimeout);

        AssertBalances(purse: 70, till: 30);
    }

    [Fact]
    public void A_participant_forwards_PreCommit()
    {
        coordinator.Says(new PreCommit(), to: purse);
        Crash(coordinator); // before it has told the till

        network.Hears(new PreCommit());
        network.Says(new PreCommit(), to: till);
        Pass(Participant.ResponseTimeout);

        AssertBalances(purse: 70, till: 30);
    }

    [Fact]
    public void A_partition_causes_conflicting_decisions()
    {
        coordinator.Says(new PreCommit(), to: purse);

        network.Hears(new PreCommit()); // the network drops it, so the till never gets it
        Pass(Participant.ResponseTimeout);

        AssertBalances(purse: 70, till: 0); // thirty coins are gone
    }

    private void AssertBalances(int purse, int till)
    {
        customer.Says(new GetBalance(), to: this.purse);
        customer.Hears(purse);
        customer.Says(new GetBalance(), to: this.till);
        customer.Hears(till);
    }
}
