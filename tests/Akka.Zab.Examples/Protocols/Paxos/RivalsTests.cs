using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>Two competing proposers and three acceptors. The test decides when each message arrives.</summary>
public class RivalsTests : Story
{
    private readonly TestProbe reader;
    private readonly IActorRef[] acceptors;
    private readonly Rival tea, coffee;

    public RivalsTests()
    {
        reader = CreateTestProbe("reader");
        var learner = Sys.ActorOf(Props.Create(() => new Learner(3, reader)));
        acceptors = [StartAcceptor(learner), StartAcceptor(learner), StartAcceptor(learner)];
        tea = Propose("tea", 1);
        coffee = Propose("coffee", 2);
    }

    [Fact]
    public void Two_proposers_can_outbid_each_other_for_ever_and_nothing_is_chosen()
    {
        OutbidEachOther(rounds: 100);

        reader.HearsNothing();
    }

    [Fact]
    public void As_soon_as_only_one_of_them_proposes_its_value_is_chosen()
    {
        OutbidEachOther(rounds: 100);

        Deliver<Accept>(tea);

        reader.Hears(new Chosen("tea"));
    }

    /// <summary>Delivers each proposer's Accept just after the other's higher Prepare.</summary>
    private void OutbidEachOther(int rounds)
    {
        Deliver<Prepare>(tea);
        for (var round = 0; round < rounds; round++)
        {
            var (early, late) = round % 2 == 0 ? (coffee, tea) : (tea, coffee);
            Deliver<Prepare>(early);
            Deliver<Accept>(late);
        }
    }

    /// <summary>Delivers a proposer's next message, which must have this type, to every acceptor.</summary>
    private void Deliver<TMessage>(Rival rival)
    {
        foreach (var acceptor in acceptors)
            acceptor.Tell(Assert.IsType<TMessage>(rival.Outbox.ReceiveOne(TimeSpan.Zero)), rival.Proposer);
    }

    private Rival Propose(string value, int number)
    {
        var outbox = CreateTestProbe(value);
        IActorRef[] acceptors = [outbox, outbox, outbox];
        return new Rival(Sys.ActorOf(Props.Create(() => new Proposer(value, number, 2, acceptors))), outbox);
    }

    private IActorRef StartAcceptor(IActorRef learner)
    {
        var disk = new Disk<Memory>(new Memory(0, null));
        return Sys.ActorOf(Props.Create(() => new Acceptor(disk, learner)));
    }

    private sealed record Rival(IActorRef Proposer, TestProbe Outbox);
}
