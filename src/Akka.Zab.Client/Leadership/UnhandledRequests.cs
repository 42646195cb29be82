using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Zab.Client.Leadership;

/// <summary>Finds the requests that a singleton's instance has left unhandled when it fails.</summary>
/// <remarks>
/// Its mailbox also has timers, results of tasks and replies of its journal. Those belong to the failed instance and
/// its fencing token, so only what the term has forwarded counts as a request.
/// </remarks>
internal sealed class UnhandledRequests(IActorRef instance)
{
    // A request can wait in a stash for any time, so only the garbage collector knows when it can be forgotten.
    private readonly ConditionalWeakTable<object, object?> _forwarded = [];
    private readonly UnboundedMessageQueue _mailbox = new();
    private readonly List<Envelope> _late = [];
    private long _count;
    private bool _hasRequestThrown;
    private Envelope? _failing;

    /// <summary>True if a request has thrown, and an earlier one has not. Set by <see cref="Take"/>.</summary>
    /// <remarks>The failure of a task or a child says nothing about the requests that the instance has taken.</remarks>
    public bool HasHandledAny { get; private set; }

    /// <summary>Records a message that the term forwards to the instance.</summary>
    public void NoteForwarded(object message, IActorRef sender)
    {
        if (IsOwn(sender)) return;
        _forwarded.TryAdd(message, null);
        _count++;
    }

    /// <summary>Keeps a message that has reached the term after the failure.</summary>
    public void AddLate(Envelope late)
    {
        if (IsOwn(late.Sender)) Drop(late);
        else _late.Add(late);
    }

    /// <summary>Keeps the mailbox and the stash of the instance, which has failed and is about to be stopped.</summary>
    /// <param name="hasStash">True if the handler may have stashed its message before it threw.</param>
    public void KeepMailbox(bool hasStash)
    {
        if (instance is not ActorRefWithCell local || Outbox.CellOf(local) is not ActorCell cell) return;
        // An instance that has stopped itself may have the mailbox that all stopped actors share.
        if (cell.Mailbox is not { } mailbox || mailbox is DeadLetterMailbox) return;
        if (cell is { CurrentMessage: { } message, Sender: { } sender } && IsRequest(new(message, sender)))
        {
            _hasRequestThrown = true;
            if (hasStash) _failing = new(message, sender);
        }
        AkkaLookups.Queue.SetValue(mailbox, new KeptQueue(mailbox.MessageQueue, _mailbox));
    }

    /// <summary>Removes the requests, oldest first, and drops the other messages. The instance has stopped.</summary>
    public List<Envelope> Take()
    {
        List<Envelope> requests = [];
        while (_mailbox.TryDequeue(out var next))
        {
            var hasThrown = ReferenceEquals(next.Message, _failing?.Message) && Equals(next.Sender, _failing?.Sender);
            if (hasThrown) _failing = null;
            if (hasThrown || !IsRequest(next)) Drop(next);
            else requests.Add(next);
        }
        HasHandledAny = _hasRequestThrown && _count > requests.Count + 1;
        requests.AddRange(_late);
        _late.Clear();
        return requests;
    }

    /// <summary>Makes a message a dead letter, as if it had stayed in the mailbox.</summary>
    public void Drop(Envelope envelope) => instance.Tell(envelope.Message, envelope.Sender);

    private bool IsRequest(Envelope one) => !IsOwn(one.Sender) && _forwarded.TryGetValue(one.Message, out _);

    private bool IsOwn(IActorRef? sender)
    {
        for (var actor = sender; actor is ActorRefWithCell local && actor.Path.Depth > 1; actor = local.Parent)
            if (actor.Equals(instance)) return true;
        return false;
    }

    /// <summary>Receives the messages that Akka makes dead letters after <c>PostStop</c>, which unstashes.</summary>
    private sealed class KeptQueue(IMessageQueue own, IMessageQueue kept) : IMessageQueue
    {
        public bool HasMessages => own.HasMessages;

        public int Count => own.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope) => own.Enqueue(receiver, envelope);

        public bool TryDequeue(out Envelope envelope) => own.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => own.CleanUp(owner, kept);
    }
}
