using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Dispatch.SysMsg;

namespace Akka.Zab.Client.Dispatch;

/// <summary>Decides whether an actor may take its next message. Any thread may ask.</summary>
internal interface IMessageGate
{
    /// <param name="delay">What the message must wait for before an open gate is asked again; null if nothing.</param>
    bool IsOpen(out Task? delay);
}

/// <summary>
/// Wraps an actor's own queue, and stops the actor at the first message that finds the gate closed. While the gate has
/// a delay, the queue seems empty. System messages do not use this queue, so a handler that awaits still finishes.
/// </summary>
internal sealed class GatedQueue : IMessageQueue, IDequeBasedMessageQueueSemantics
{
    private readonly IMessageQueue _own;
    private readonly ActorCell _actor;
    private readonly IMessageGate _gate;
    private Envelope? _delayed;
    private volatile bool _isWaiting;

    private GatedQueue(IMessageQueue own, ActorCell actor, IMessageGate gate)
    {
        _own = own;
        _actor = actor;
        _gate = gate;
    }

    public bool HasMessages => !_isWaiting && (_delayed is not null || _own.HasMessages);

    public int Count => _own.Count + (_delayed is null ? 0 : 1);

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
        envelope = _delayed.GetValueOrDefault();
        // The gate is asked second, or a journal's confirmation could arrive during a pause that follows its answer.
        if (_isWaiting || (_delayed is null && !_own.TryDequeue(out envelope))) return false;
        _delayed = null;
        if (!_gate.IsOpen(out var delay))
        {
            _actor.System.Mailboxes.DeadLetterMailbox.MessageQueue.Enqueue(_actor.Self, envelope);
            _actor.Stop();
            return false;
        }
        if (delay is null) return true;
        // A stash may put older messages in front of this one.
        if (_own is IDequeBasedMessageQueueSemantics deque) deque.EnqueueFirst(envelope);
        else _delayed = envelope;
        _isWaiting = true;
        delay.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(Wake);
        return false;
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        if (_delayed is { } delayed) deadletters.Enqueue(owner, delayed);
        _delayed = null;
        _own.CleanUp(owner, deadletters);
    }

    // The system message has no effect, except that it schedules the mailbox.
    private void Wake()
    {
        _isWaiting = false;
        if (!_actor.IsTerminated)
            _actor.SendSystemMessage(new Unwatch((IInternalActorRef)_actor.Self, (IInternalActorRef)ActorRefs.Nobody));
    }
}
