using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql.Journal;

namespace Akka.Zab.Journal;

/// <summary>
/// The journal of Akka.Persistence.Sql, with retries while the database is unavailable. A write whose reply was lost may have been
/// committed, so its rows are looked up before it is retried.
/// </summary>
internal sealed class SqlJournal(Config config) : SqlWriteJournal(config)
{
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Akka.Serialization.Serialization serialization = Context.System.Serialization;
    private readonly CancellationTokenSource stopped = new();
    private readonly IActorRef self = Context.Self;

    protected override void PostStop()
    {
        stopped.Cancel();
        base.PostStop();
    }

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is not Call call)
            return base.ReceivePluginInternal(message);
        call.Run();
        return true;
    }

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellation)
    {
        var writes = messages.ToList();
        var uncertain = false;
        while (true)
        {
            try
            {
                if (uncertain && await IsStoredAsync(writes).ConfigureAwait(false))
                    return null!;
                return await InActorAsync(() => base.WriteMessagesAsync(writes, cancellation)).ConfigureAwait(false);
            }
            catch (Exception e) when (
                !stopped.IsCancellationRequested && (DatabaseLoss.IsTransient(e) || (uncertain && DatabaseLoss.IsDuplicate(e))))
            {
                await DatabaseLoss.WaitAsync(e, log, uncertain, stopped.Token).ConfigureAwait(false);
                uncertain = true;
            }
        }
    }

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(
            () => InActorAsync(() => base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellation)), log,
            stopped.Token);

    /// <summary>Resumes after the last replayed row when the connection is lost.</summary>
    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback) =>
        DatabaseLoss.RetryAsync(
            () => base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, persistent =>
            {
                recoveryCallback(persistent);
                fromSequenceNr = persistent.SequenceNr + 1;
                max--;
            }),
            log, stopped.Token);

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(
            () => base.DeleteMessagesToAsync(persistenceId, toSequenceNr, cancellation), log, stopped.Token);

    /// <summary>True if the events are in the journal. They are written in one transaction, so it has all or none.</summary>
    /// <exception cref="IllegalStateException">Other events have the same sequence numbers.</exception>
    private async Task<bool> IsStoredAsync(List<AtomicWrite> writes)
    {
        var events = writes.SelectMany(write => (IEnumerable<IPersistentRepresentation>)write.Payload).ToList();
        var (id, first, last) = (events[0].PersistenceId, events[0].SequenceNr, events[^1].SequenceNr);
        var stored = new List<IPersistentRepresentation>();
        await base.ReplayMessagesAsync(null!, id, first, last, long.MaxValue, stored.Add).ConfigureAwait(false);
        if (stored.Count == 0)
            return false;
        if (stored.Count == events.Count && stored.Zip(events).All(pair => AreEqual(pair.First, pair.Second)))
            return true;
        throw new IllegalStateException($"Rows {first} to {last} of '{id}' were written by another process.");
    }

    private bool AreEqual(IPersistentRepresentation one, IPersistentRepresentation other) =>
        one.SequenceNr == other.SequenceNr && Bytes(one.Payload).AsSpan().SequenceEqual(Bytes(other.Payload));

    private byte[] Bytes(object payload)
    {
        var stored = payload is Tagged tagged ? tagged.Payload : payload;
        return serialization.FindSerializerFor(stored).ToBinary(stored);
    }

    /// <summary>Runs a call inside this actor, because the base class tracks writes in flight in the actor's fields.</summary>
    private Task<T> InActorAsync<T>(Func<Task<T>> action)
    {
        if (self.Equals(InternalCurrentActorCellKeeper.Current?.Self))
            return action();
        var done = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
        self.Tell(new Call(() => done.SetResult(action())), self);
        return done.Task.Unwrap();
    }

    /// <summary>To itself: a call to run inside the actor.</summary>
    private sealed record Call(Action Run) : INoSerializationVerificationNeeded;
}
