using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Zab.Client.Dispatch;

/// <summary>Decides whether an actor may take its next message. Any thread may ask.</summary>
internal interface IMessageGate
{
    bool IsOpen();
}

/// <summary>
/// Wraps an actor's own queue, and stops the actor at the first message that finds the gate closed. System messages do
/// not use this queue, so a handler that awaits still finishes.
/// </summary>
internal sealed class GatedQueue : IMessageQueue, IDequeBasedMessageQueueSemantics
{
    private readonly IMessageQueue _own;
    private readonly ActorCell _actor;
    private readonly IMessageGate _gate;

    private GatedQueue(IMessageQueue own, ActorCell actor, IMessageGate gate)
    {
        _own = own;
        _actor = actor;
        _gate = gate;
    }

    public bool HasMessages => _own.HasMessages;

    public int Count => _own.Count;

    /// <summary>Gives an actor a gate, unless it has one. Must run on the actor's own thread.</summary>
    /// <remarks>A sender or a stash may go on using the actor's own queue, which keeps all messages.</remarks>
    public static void Install(ActorCell actor, IMessageGate gate)
    {
        if (actor.Mailbox is { MessageQueue: not GatedQueue and var own } mailbox)
            AkkaLookups.Queue.SetValue(mailbox, new GatedQueue(own, actor, gate));
    }

    /// <summary>Returns the queue of the actor's mailbox type; null if the actor has none yet.</summary>
    public static IMessageQueue? OwnQueueOf(ActorCell actor) => actor.Mailbox?.MessageQueue switch
    {
        GatedQueue gated => gated._own,
        var own => own,
    };

    public void Enqueue(IActorRef receiver, Envelope envelope) => _own.Enqueue(receiver, envelope);

    // The stash of a restarted actor finds this queue instead of the actor's own.
    public void EnqueueFirst(Envelope envelope) => ((IDequeBasedMessageQueueSemantics)_own).EnqueueFirst(envelope);

    public bool TryDequeue(out Envelope envelope)
    {
        // The gate is asked second, or a journal's confirmation could arrive during a pause that follows its answer.
        if (!_own.TryDequeue(out envelope)) return false;
        if (_gate.IsOpen()) return true;
        _actor.System.Mailboxes.DeadLetterMailbox.MessageQueue.Enqueue(_actor.Self, envelope);
        _actor.Stop();
        return false;
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _own.CleanUp(owner, deadletters);
}
