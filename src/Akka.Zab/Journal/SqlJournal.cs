using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal;
using Akka.Persistence.Sql.Journal.Dao;
using Akka.Persistence.Sql.Journal.Types;

namespace Akka.Zab.Journal;

/// <summary>
/// The journal of Akka.Persistence.Sql, with retries while the database is unavailable. It appends a row only after its
/// predecessor, so a database that has gone back in time fails the write.
/// </summary>
internal sealed class SqlJournal : SqlWriteJournal
{
    private readonly Akka.Serialization.Serialization serialization = Context.System.Serialization;
    private readonly CancellationTokenSource stopped = new();
    private readonly IActorRef self = Context.Self;
    private readonly DatabaseRetry retry;
    private readonly ByteArrayJournalSerializer serializer;
    private readonly PostgresAppender? appender;
    private readonly ReplicationBarrier? barrier;

    // The last confirmed row of each persistence id.
    private readonly ConcurrentDictionary<string, long> written = new();

    public SqlJournal(Config config)
        : base(config)
    {
        var journal = new JournalConfig(config.WithFallback(SqlPersistence.DefaultJournalConfiguration));
        var options = ApplicationDataOptions.Find(Context.System, journal.PluginId);
        retry = new DatabaseRetry(Context.GetLogger(), stopped.Token, DatabaseRetry.PostgresOf(journal, options));
        serializer = new ByteArrayJournalSerializer(
            journal, serialization, journal.PluginConfig.TagSeparator, Guid.NewGuid().ToString("N"));
        appender = options is null && PostgresAppender.Supports(journal) ? new PostgresAppender(journal) : null;
        barrier = ReplicationBarrier.For(journal, options);
    }

    protected override void PostStop()
    {
        stopped.Cancel();
        appender?.CloseConnections();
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
        var serialized = serializer.Serialize(writes, DateTime.UtcNow.Ticks);
        JournalRow[] rows = [.. serialized.SelectMany(static write => write.IsSuccess ? write.Success.Value : [])];
        // A rejected event must not leave a hole either.
        if (rows.Length > 0 && rows[^1].SequenceNumber - rows[0].SequenceNumber != rows.Length - 1)
            throw new IllegalStateException($"The rows from {rows[0].SequenceNumber} on are not consecutive.");
        var attempts = 0;
        if (rows.Length > 0)
            await retry.RunAsync(() => AppendAsync(writes, rows, isRetry: attempts++ > 0)).ConfigureAwait(false);
        return [.. serialized.Select(static write => write.IsSuccess ? null! : write.Failure.Value)];
    }

    /// <summary>Confirms the rows of an earlier process, which may have ended before the standby had them.</summary>
    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellation) => retry.RunAsync(async () =>
    {
        // A commit that was still waiting for the standby becomes visible in the meantime.
        for (var confirmed = 0L; ;)
        {
            var highest = await ReadHighestAsync(persistenceId, fromSequenceNr).ConfigureAwait(false);
            if (barrier is null || highest <= Math.Max(confirmed, written.GetValueOrDefault(persistenceId)))
                return highest;
            await barrier.WaitAsync([persistenceId, highest], stopped.Token).ConfigureAwait(false);
            confirmed = highest;
        }
    });

    /// <summary>Resumes after the last replayed row when the connection is lost.</summary>
    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback) =>
        retry.RunAsync(
            () => base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, persistent =>
            {
                recoveryCallback(persistent);
                fromSequenceNr = persistent.SequenceNr + 1;
                max--;
            }));

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellation) =>
        retry.RunAsync(() => DeleteAsync(persistenceId, toSequenceNr));

    /// <summary>A database that has gone back may lack the snapshot that has made the rows obsolete.</summary>
    private async Task DeleteAsync(string persistenceId, long last)
    {
        await RequireRowAsync(persistenceId, written.GetValueOrDefault(persistenceId)).ConfigureAwait(false);
        await base.DeleteMessagesToAsync(persistenceId, last, stopped.Token).ConfigureAwait(false);
    }

    /// <summary>A retry can conflict with an earlier attempt whose reply was lost or unconfirmed.</summary>
    private async Task AppendAsync(List<AtomicWrite> writes, JournalRow[] rows, bool isRetry)
    {
        var (id, first, last) = (rows[0].PersistenceId, rows[0].SequenceNumber, rows[^1].SequenceNumber);
        var isConfirmed = false;
        try
        {
            if (appender is not null)
            {
                await appender.AppendAsync(rows, stopped.Token).ConfigureAwait(false);
                isConfirmed = true;
            }
            else if (!isRetry || !await IsStoredAsync(writes).ConfigureAwait(false))
            {
                await RequireRowAsync(id, first - 1).ConfigureAwait(false);
                await InActorAsync(() => base.WriteMessagesAsync(writes, stopped.Token)).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (DatabaseLoss.IsDuplicate(e))
        {
            if (!isRetry || !await IsStoredAsync(writes).ConfigureAwait(false))
                throw new IllegalStateException($"Another process has written to this journal: {e.Message}", e);
        }

        if (!isConfirmed && barrier is not null)
            await barrier.WaitAsync([id, last], stopped.Token).ConfigureAwait(false);
        written[id] = last;
    }

    private Task<long> ReadHighestAsync(string id, long from) =>
        InActorAsync(() => base.ReadHighestSequenceNrAsync(id, from, stopped.Token));

    private async Task RequireRowAsync(string id, long row)
    {
        if (await ReadHighestAsync(id, 0).ConfigureAwait(false) < row)
            throw new LostRowsException(id, row);
    }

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
