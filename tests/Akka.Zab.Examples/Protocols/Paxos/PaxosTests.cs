using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>Three acceptors choose one value, despite competing proposers and crashes.</summary>
public class PaxosTests : Story
{
    private readonly TestProbe one, two, three, proposer, reader;
    private readonly IActorRef learner;

    public PaxosTests()
    {
        one = CreateTestProbe("one");
        two = CreateTestProbe("two");
        three = CreateTestProbe("three");
        proposer = CreateTestProbe("proposer");
        reader = CreateTestProbe("reader");
        learner = Sys.ActorOf(Props.Create(() => new Learner(3, reader)));
    }

    [Fact]
    public void A_value_is_chosen_when_a_majority_has_accepted_it_under_one_number()
    {
        one.Says(new Accepted(new Proposal(1, "tea")), to: learner);
        two.Says(new Accepted(new Proposal(2, "tea")), to: learner);
        reader.HearsNothing();

        three.Says(new Accepted(new Proposal(2, "tea")), to: learner);
        reader.Hears(new Chosen("tea"));
    }

    [Fact]
    public void Every_proposal_has_a_number_of_its_own()
    {
        // Three proposers begin with 1, 2 and 3, and the third one outbids the others.
        var tea = Propose("tea", 1, one);
        var coffee = Propose("coffee", 2, two);
        one.Hears(new Prepare(1));
        two.Hears(new Prepare(2));

        one.Says(new Outbid(3), to: tea);
        two.Says(new Outbid(3), to: coffee);

        one.Hears(new Prepare(4));
        two.Hears(new Prepare(5));
    }

    [Fact]
    public void A_proposer_asks_for_promises_and_proposes_when_it_has_those_of_a_majority()
    {
        var tea = Propose("tea", 1, one, two, three);
        one.Hears(new Prepare(1));
        two.Hears(new Prepare(1));

        one.Says(new Promise(1, Accepted: null), to: tea);
        one.HearsNothing();

        two.Says(new Promise(1, Accepted: null), to: tea);
        one.Hears(new Accept(new Proposal(1, "tea")));
    }

    [Fact]
    public void Promises_for_an_earlier_number_do_not_count()
    {
        var tea = Propose("tea", 1, one, two, three);
        one.Says(new Outbid(2), to: tea);
        one.Hears(new Prepare(1));
        one.Hears(new Prepare(4));

        one.Says(new Promise(4, Accepted: null), to: tea);
        two.Says(new Promise(1, Accepted: null), to: tea);

        one.HearsNothing();
    }

    [Fact]
    public void An_acceptor_accepts_nothing_below_the_number_that_it_has_promised()
    {
        var acceptor = StartAcceptor();
        proposer.Says(new Prepare(2), to: acceptor);
        proposer.Hears(new Promise(2, Accepted: null));

        proposer.Says(new Accept(new Proposal(1, "tea")), to: acceptor);

        proposer.Hears(new Outbid(2));
    }

    [Fact]
    public void An_acceptor_that_accepts_a_proposal_also_promises_its_number()
    {
        var acceptor = StartAcceptor();
        proposer.Says(new Accept(new Proposal(2, "coffee")), to: acceptor);

        proposer.Says(new Accept(new Proposal(1, "tea")), to: acceptor);

        proposer.Hears(new Outbid(2));
    }

    [Fact]
    public void An_acceptor_persists_its_state_before_replying()
    {
        var disk = new Disk<Memory>(new Memory(0, null));
        var acceptor = StartAcceptor(disk);
        var tea = new Proposal(1, "tea");

        disk.LosesPower();
        proposer.Says(new Prepare(1), to: acceptor);
        proposer.HearsNothing();

        one.Says(new Accepted(tea), to: learner);
        disk.LosesPower();
        proposer.Says(new Accept(tea), to: acceptor);
        reader.HearsNothing();

        proposer.Says(new Accept(tea), to: acceptor);
        reader.Hears(new Chosen("tea"));
    }

    [Fact]
    public void An_acceptor_keeps_its_promise_across_a_restart()
    {
        var disk = new Disk<Memory>(new Memory(0, null));
        var acceptor = StartAcceptor(disk);
        proposer.Says(new Prepare(2), to: acceptor);
        proposer.Hears(new Promise(2, Accepted: null));

        Crash(acceptor);
        acceptor = StartAcceptor(disk);
        proposer.Says(new Prepare(1), to: acceptor);

        proposer.Hears(new Outbid(2));
    }

    [Fact]
    public void A_proposer_takes_over_the_last_value_that_was_accepted_instead_of_its_own()
    {
        var (four, five) = (CreateTestProbe("four"), CreateTestProbe("five"));
        var water = Propose("water", 3, one, two, three, four, five);
        one.Hears(new Prepare(3));

        one.Says(new Promise(3, new Proposal(1, "tea")), to: water);
        two.Says(new Promise(3, new Proposal(2, "coffee")), to: water);
        three.Says(new Promise(3, new Proposal(1, "tea")), to: water);

        one.Hears(new Accept(new Proposal(3, "coffee")));
    }

    [Fact]
    public void A_value_that_was_chosen_stays_chosen()
    {
        var (first, second, third) = (StartAcceptor(), StartAcceptor(), StartAcceptor());
        var nobody = CreateTestProbe("nobody");

        // The third acceptor is down when tea is chosen, and the first when coffee is proposed.
        Propose("tea", 1, first, second, nobody);
        reader.Hears(new Chosen("tea"));

        Propose("coffee", 2, nobody, second, third);
        reader.Hears(new Chosen("tea"));
    }

    private IActorRef Propose(string value, int number, params IActorRef[] acceptors) =>
        Sys.ActorOf(Props.Create(() => new Proposer(value, number, 3, acceptors)));

    private IActorRef StartAcceptor(Disk<Memory>? disk = null)
    {
        disk ??= new Disk<Memory>(new Memory(0, null));
        return Sys.ActorOf(Props.Create(() => new Acceptor(disk, learner)));
    }
}
