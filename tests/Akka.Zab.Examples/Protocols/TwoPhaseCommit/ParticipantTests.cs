using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>Tests a participant with 100 coins. Probes stand in for the coordinator and a customer.</summary>
public class ParticipantTests : Story
{
    private readonly Disk<Account> disk = new(new Settled(100));
    private readonly TestProbe coordinator, customer;

    public ParticipantTests() =>
        (coordinator, customer) = (CreateTestProbe("coordinator"), CreateTestProbe("customer"));

    [Theory]
    [InlineData(true, 70)]
    [InlineData(false, 100)]
    public void A_participant_persists_undo_and_redo_before_it_votes_yes(bool commit, int balance)
    {
        var purse = StartPurse();
        disk.LosesPower();
        coordinator.Says(new Prepare(-30), to: purse);
        coordinator.HearsNothing();

        coordinator.Says(new Prepare(-30), to: purse);
        coordinator.Hears(new Yes());

        Crash(purse);
        purse = StartPurse();
        coordinator.Says(new Decision(commit), to: purse);
        coordinator.Hears(new Done());

        customer.Says(new GetBalance(), to: purse);
        customer.Hears(balance);
    }

    [Fact]
    public void A_participant_votes_no_when_it_could_not_commit()
    {
        var purse = StartPurse();

        coordinator.Says(new Prepare(-101), to: purse);

        coordinator.Hears(new No());
    }

    [Fact]
    public void A_participant_applies_a_repeated_decision_once()
    {
        var purse = StartPurse();
        coordinator.Says(new Prepare(-30), to: purse);
        coordinator.Hears(new Yes());

        disk.LosesPower();
        coordinator.Says(new Decision(Commit: true), to: purse);
        coordinator.HearsNothing();

        coordinator.Says(new Decision(Commit: true), to: purse);
        coordinator.Hears(new Done());
        coordinator.Says(new Decision(Commit: true), to: purse);
        coordinator.Hears(new Done());

        customer.Says(new GetBalance(), to: purse);
        customer.Hears(70);
    }

    [Fact]
    public void When_the_coordinator_dies_between_the_phases_the_participants_wait_for_it()
    {
        var purse = StartPurse();
        coordinator.Says(new Prepare(-30), to: purse);
        coordinator.Hears(new Yes());
        Crash(coordinator);

        customer.Says(new GetBalance(), to: purse);
        Pass(TimeSpan.FromDays(365));
        customer.HearsNothing();

        var successor = CreateTestProbe("successor");
        successor.Says(new Decision(Commit: true), to: purse);
        customer.Hears(70);
    }

    private IActorRef StartPurse() => Sys.ActorOf(Props.Create(() => new Participant(disk)));
}
