using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.Paxos;

internal sealed class PaxosScenario(Action<string> print) : Scenario(print)
{
    private static readonly string[] Acceptors = ["acceptor 1", "acceptor 2", "acceptor 3"];

    public override void Succeed()
    {
        StartAcceptorsAndLearner();
        Propose("tea", 1);
        Deliver();

        Assert.Equal($"  learner -> reader: {new Chosen("tea")}", Trace[^1]);
        Print("tea is chosen, because a majority has accepted it");
    }

    public override void Fail()
    {
        StartAcceptorsAndLearner();
        Propose("tea", 1);
        Propose("coffee", 2);
        DeliverWithReplies<Prepare>("tea");

        for (var round = 1; round <= 3; round++)
        {
            var (early, late) = round % 2 == 1 ? ("coffee", "tea") : ("tea", "coffee");
            Print($"round {round}: the Prepare of {early} overtakes the Accept of {late}");
            DeliverWithReplies<Prepare>(early);
            DeliverWithReplies<Accept>(late);
        }

        Assert.Equal(3 * Acceptors.Length, Trace.Count(line => line.Contains(nameof(Outbid))));
        Assert.DoesNotContain(Trace, line => line.Contains("learner"));
        Print("nothing is chosen, and this can repeat forever");
    }

    private void StartAcceptorsAndLearner()
    {
        var reader = Link("learner", "reader");
        Start("learner", Props.Create(() => new Learner(Acceptors.Length, reader)));
        foreach (var acceptor in Acceptors)
        {
            var (disk, learner) = (new Disk<Memory>(new Memory(0, null)), Link(acceptor, "learner"));
            Start(acceptor, Props.Create(() => new Acceptor(disk, learner)));
        }
    }

    private void Propose(string value, int number)
    {
        IActorRef[] acceptors = [.. Acceptors.Select(acceptor => Link(value, acceptor))];
        Start(value, Props.Create(() => new Proposer(value, number, 2, acceptors)));
    }

    private void DeliverWithReplies<TMessage>(string proposer) =>
        Deliver(packet => (packet.From == proposer && packet.Message is TMessage) || Acceptors.Contains(packet.From));
}
