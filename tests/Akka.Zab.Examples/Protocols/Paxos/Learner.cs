using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>Counts accepted proposals, and tells a reader which value is chosen.</summary>
internal sealed class Learner : ReceiveActor
{
    public Learner(int acceptors, IActorRef reader)
    {
        var votes = new HashSet<(IActorRef Acceptor, Proposal Proposal)>();

        Receive<Accepted>(accepted =>
        {
            votes.Add((Sender, accepted.Proposal));
            if (votes.Count(vote => vote.Proposal == accepted.Proposal) == (acceptors / 2) + 1)
                reader.Tell(new Chosen(accepted.Proposal.Value));
        });
    }
}
