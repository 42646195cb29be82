using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>Proposes its own value, unless another value may have been chosen already.</summary>
internal sealed class Proposer : ReceiveActor
{
    private readonly IActorRef[] acceptors;
    private readonly List<Promise> promises = [];
    private int number;

    /// <param name="value">The value to propose.</param>
    /// <param name="first">The first proposal number.</param>
    /// <param name="proposers">The number of proposers. Each counts in steps of it, so numbers are unique.</param>
    /// <param name="acceptors">All acceptors.</param>
    public Proposer(string value, int first, int proposers, IActorRef[] acceptors)
    {
        this.acceptors = acceptors;
        Ask(first);

        Receive<Promise>(promise => promise.Number == number, promise =>
        {
            promises.Add(promise);
            if (promises.Count == (acceptors.Length / 2) + 1)
                Tell(new Accept(new Proposal(number, LastAccepted()?.Value ?? value)));
        });
        Receive<Outbid>(outbid => outbid.Number > number, outbid =>
        {
            var next = number;
            while (next < outbid.Number)
                next += proposers;
            Ask(next);
        });
    }

    private void Ask(int next)
    {
        number = next;
        promises.Clear();
        Tell(new Prepare(number));
    }

    /// <summary>The highest-numbered proposal that the promising acceptors have accepted.</summary>
    private Proposal? LastAccepted() =>
        promises.Select(promise => promise.Accepted).MaxBy(accepted => accepted?.Number);

    private void Tell(object message)
    {
        foreach (var acceptor in acceptors)
            acceptor.Tell(message);
    }
}
