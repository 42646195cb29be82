using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>Tests the coordinator of a transfer of 30 coins. Probes stand in for both accounts.</summary>
public class CoordinatorTests : Story
{
    private readonly Disk<Decision?> disk = new(null);
    private readonly TestProbe purse, till;

    public CoordinatorTests() => (purse, till) = (CreateTestProbe("purse"), CreateTestProbe("till"));

    [Fact]
    public void The_coordinator_commits_when_every_participant_has_voted_yes()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        till.Hears(new Prepare(+30));

        purse.Says(new Yes(), to: coordinator);
        purse.HearsNothing();

        till.Says(new Yes(), to: coordinator);
        purse.Hears(new Decision(Commit: true));
        till.Hears(new Decision(Commit: true));
    }

    [Fact]
    public void One_no_is_enough_to_abort()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        till.Hears(new Prepare(+30));

        purse.Says(new No(), to: coordinator);

        purse.Hears(new Decision(Commit: false));
        till.Hears(new Decision(Commit: false));
    }

    [Fact]
    public void A_missing_vote_counts_as_a_no()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        purse.Says(new Yes(), to: coordinator);

        Pass(Coordinator.ResponseTimeout);

        purse.Hears(new Decision(Commit: false));
    }

    [Fact]
    public void The_coordinator_persists_its_decision_before_sending_it()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        purse.Says(new Yes(), to: coordinator);

        disk.LosesPower();
        till.Says(new Yes(), to: coordinator);

        purse.Hears(new Decision(Commit: false)); // no other decision came before it
    }

    [Fact]
    public void A_coordinator_that_crashes_after_deciding_repeats_its_decision_on_restart()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        purse.Says(new Yes(), to: coordinator);
        till.Says(new Yes(), to: coordinator);
        purse.Hears(new Decision(Commit: true));

        Crash(coordinator);
        StartCoordinator();

        purse.Hears(new Decision(Commit: true));
    }

    [Fact]
    public void A_coordinator_that_crashes_before_deciding_aborts_on_restart()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        purse.Says(new Yes(), to: coordinator);

        Crash(coordinator);
        StartCoordinator();

        purse.Hears(new Decision(Commit: false));
    }

    [Fact]
    public void The_decision_is_repeated_until_every_participant_has_applied_it()
    {
        var coordinator = StartCoordinator();
        purse.Hears(new Prepare(-30));
        purse.Says(new No(), to: coordinator);
        purse.Hears(new Decision(Commit: false));

        till.Says(new Done(), to: coordinator);
        Pass(Coordinator.ResponseTimeout);
        purse.Hears(new Decision(Commit: false));

        purse.Says(new Done(), to: coordinator);
        Pass(Coordinator.ResponseTimeout);
        purse.HearsNothing();
    }

    private IActorRef StartCoordinator()
    {
        var changes = new Dictionary<IActorRef, int> { [purse] = -30, [till] = +30 };
        return Sys.ActorOf(Props.Create(() => new Coordinator(disk, changes)));
    }
}
