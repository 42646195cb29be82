using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>The durable state of an acceptor: its promise, and the last proposal that it accepted.</summary>
internal sealed record Memory(int Promised, Proposal? Accepted);

/// <summary>Accepts every proposal, unless it has promised not to.</summary>
internal sealed class Acceptor : ReceiveActor
{
    public Acceptor(Disk<Memory> disk, IActorRef learner)
    {
        Receive<Prepare>(prepare => prepare.Number > disk.Content.Promised, prepare =>
        {
            disk.Write(disk.Content with { Promised = prepare.Number });
            Sender.Tell(new Promise(prepare.Number, disk.Content.Accepted));
        });
        Receive<Accept>(accept => accept.Proposal.Number >= disk.Content.Promised, accept =>
        {
            disk.Write(new Memory(accept.Proposal.Number, accept.Proposal));
            learner.Tell(new Accepted(accept.Proposal));
        });
        ReceiveAny(_ => Sender.Tell(new Outbid(disk.Content.Promised)));
    }
}
