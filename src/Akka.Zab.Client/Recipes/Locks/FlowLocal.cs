using Akka.Actor;
using Akka.Dispatch;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// An <see cref="AsyncLocal{T}"/> for which each message of an actor starts a new flow. Akka.NET does not reset the
/// execution context between messages, so a handler would otherwise see the value of an earlier handler on its thread,
/// or of the flow that started that thread or task.
/// </summary>
internal sealed class FlowLocal<T> where T : class
{
    private readonly AsyncLocal<Entry?> _entry;

    public FlowLocal() => _entry = new(OnChanged);

    public T? Value
    {
        get => _entry.Value is { } entry && (Actor is null || !entry.IsOnThisThread || entry.IsOfThisMessage)
            ? entry.Value
            : null;
        set
        {
            var (actor, old) = (Actor, _entry.Value);
            if (actor is null) old?.LeaveThread();
            var entry = _entry.Value = new Entry(value, actor, old);
            // The task of a ReceiveAsync restores the context. Otherwise the tasks of later handlers would capture it.
            if (actor is null || TaskScheduler.Current is ActorTaskScheduler) return;
            AfterMessage.Run(actor, () =>
            {
                if (_entry.Value == entry) _entry.Value = entry.Outer;
                entry.LeaveThread();
            });
        }
    }

    private static ActorCell? Actor => CurrentActor.Cell;

    private void OnChanged(AsyncLocalValueChangedArgs<Entry?> change)
    {
        if (!change.ThreadContextChanged) return;
        var isInActor = Actor is not null;
        if (!isInActor || change.PreviousValue is { IsOfThisMessage: true }) change.PreviousValue?.LeaveThread();
        // A copy tells what surrounds a mailbox run from a continuation of the same flow that a handler runs inline.
        if (!isInActor && change.CurrentValue is { } entered) _entry.Value = new Entry(entered.Value, null, null);
    }

    /// <summary>A value, with the thread that has it until its flow leaves, and the message that has set it.</summary>
    private sealed class Entry(T? value, ActorCell? actor, Entry? old)
    {
        private readonly int _envelope = actor?.CurrentEnvelopeId ?? 0;
        private Thread? _thread = Thread.CurrentThread;

        public T? Value => value;

        /// <summary>The entry that the thread had before any handler set one.</summary>
        public Entry? Outer { get; } = actor is null ? null : old is { IsOfActor: true } ? old.Outer : old;

        public bool IsOnThisThread => _thread == Thread.CurrentThread;

        public bool IsOfThisMessage => actor is not null && actor == Actor && actor.CurrentEnvelopeId == _envelope;

        private bool IsOfActor => actor is not null;

        public void LeaveThread()
        {
            if (IsOnThisThread) _thread = null;
        }
    }
}
