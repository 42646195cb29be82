using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>Tests the three-phase coordinator. Probes stand in for both accounts.</summary>
public class CoordinatorTests : Story
{
    private readonly TestProbe purse, till;
    private readonly IActorRef coordinator;

    public CoordinatorTests()
    {
        (purse, till) = (CreateTestProbe("purse"), CreateTestProbe("till"));
        var changes = new Dictionary<IActorRef, int> { [purse] = -30, [till] = +30 };
        coordinator = Sys.ActorOf(Props.Create(() => new Coordinator(changes)));
        purse.Hears(new CanCommit(-30));
        till.Hears(new CanCommit(+30));
    }

    [Fact]
    public void Nobody_commits_before_everybody_knows_that_all_have_voted_yes()
    {
        purse.Says(new Yes(), to: coordinator);
        purse.HearsNothing();
        till.Says(new Yes(), to: coordinator);
        purse.Hears(new PreCommit());
        till.Hears(new PreCommit());

        purse.Says(new Ready(), to: coordinator);
        purse.HearsNothing();
        till.Says(new Ready(), to: coordinator);
        purse.Hears(new DoCommit());
        till.Hears(new DoCommit());
    }

    [Fact]
    public void The_coordinator_times_out_before_the_participants_do()
    {
        purse.Says(new Yes(), to: coordinator);

        Pass(Participant.ResponseTimeout - TimeSpan.FromMilliseconds(1));

        purse.Hears(new Abort());
    }

    [Fact]
    public void A_participant_that_crashes_after_voting_does_not_block_the_others()
    {
        purse.Says(new Yes(), to: coordinator);
        till.Says(new Yes(), to: coordinator);
        purse.Hears(new PreCommit());
        purse.Says(new Ready(), to: coordinator);
        Crash(till);

        Pass(Coordinator.ResponseTimeout);

        purse.Hears(new DoCommit());
    }
}
