using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal.Dao;
using Akka.Persistence.Sql.Journal.Types;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Remoting;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>
/// An Akka.Persistence journal plug-in that writes the tables of Akka.Persistence.Sql in a SQLite file. It implements the journal
/// protocol directly and writes synchronously, so replies need no resequencing, and no write times out while it may still commit.
/// Replays and deletions run in small steps between writes. It blocks its dispatcher during disk I/O. In a data folder, the
/// member's newest rows are in a <see cref="JournalTail"/> until the plug-in stops.
/// </summary>
internal sealed class SqliteJournal : WriteJournalBase, IWithTimers
{
    // The limits of one replay step, which bound how long a concurrent write waits.
    private const int StepBytes = 256 << 10;
    private const int StepRows = 256;

    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(1);

    // A server has 4 s to stop.
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(2.5);

    private readonly JournalConfig config;
    private readonly ByteArrayJournalSerializer serializer;
    private readonly ExtendedActorSystem system = (ExtendedActorSystem)Context.System;
    private readonly LimitedLog log = new(Context.GetLogger(), TimeProvider.System);
    private readonly Queue<Work> works = new();
    private readonly Queue<WriteMessages> held = new();
    private readonly Func<bool> hasWork;
    private readonly bool isExclusive;
    private readonly string tailOwner;
    private JournalFile? opened;
    private JournalTail? tail;

    /// <param name="config">The plug-in's configuration, with the settings of Akka.Persistence.Sql.</param>
    public SqliteJournal(Config config)
    {
        var cell = (ActorCell)Context;
        hasWork = () => cell.HasMessages;
        isExclusive = config.GetBoolean(JournalTable.ExclusiveKey);
        tailOwner = config.GetString(JournalTail.OwnerKey, "");
        this.config = new JournalConfig(config.WithFallback(SqlPersistence.DefaultJournalConfiguration));
        serializer = new ByteArrayJournalSerializer(
            this.config, system.Serialization, this.config.PluginConfig.TagSeparator, Guid.NewGuid().ToString("N"));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    // Opened lazily, so that an error reaches the actor whose request needs the file.
    private JournalFile File => opened ??= new JournalFile(config, isExclusive);

    private string DataSource => new SqliteConnectionStringBuilder(config.ConnectionString).DataSource;

    protected override void PostStop()
    {
        EmptyTail();
        tail?.Dispose();
        opened?.Dispose();
        ConnectionPool.Close(config.ConnectionString);
        base.PostStop();
    }

    protected override bool Receive(object message)
    {
        switch (message)
        {
            case WriteMessages write when held.Count > 0:
                held.Enqueue(write);
                return true;
            case WriteMessages write:
                if (!TryWrite(write))
                    Hold(write);
                return true;
            case ReplayMessages replay:
                Begin(new Work(Replay(replay), e => replay.PersistentActor.Tell(new ReplayMessagesFailure(e), Self)));
                return true;
            case DeleteMessagesTo delete:
                Begin(new Work(Delete(delete), e =>
                    delete.PersistentActor.Tell(new DeleteMessagesFailure(e, delete.ToSequenceNr), Self)));
                return true;
            case NextStep:
                Step();
                return true;
            case TryAgain:
                WriteHeld();
                return true;
            default:
                return false;
        }
    }

    private IJournalStore StoreOf(string id) =>
        id == tailOwner ? tail ??= new JournalTail(File, id, watch: TailWatch.Of(system)) : File;

    private void EmptyTail()
    {
        if (tail?.Watch.FindLoss() is { } loss)
        {
            log.Warn(
                "stop",
                $"{loss} The next start finds the journal damaged. A server of an ensemble then catches up from the "
                + "others, and a single server needs zab restore.");
            return;
        }

        var began = TimeProvider.System.GetTimestamp();
        try
        {
            tail?.Empty(() => TimeProvider.System.GetElapsedTime(began) < StopTime);
        }
        catch (Exception e) when (e is IOException or SqliteException or InvalidDataException or TimeoutException
            or UnauthorizedAccessException or LostRowsException)
        {
            log.Warn("stop", JournalTail.LeftBehind(DataSource, e.Message.TrimEnd('.')));
        }
    }

    /// <summary>Writes and replies. Returns false, without a reply, if the write must be retried.</summary>
    private bool TryWrite(WriteMessages write)
    {
        var refusals = new List<Exception?>();
        Exception? failure = null;
        try
        {
            var rows = Rows(write, refusals);
            if (rows.Count > 0)
                StoreOf(rows[0].PersistenceId).Write(rows);
        }
        catch (SqliteException e) when (DatabaseLoss.IsTransient(e))
        {
            log.Warn(
                "write",
                $"The journal {DataSource} cannot be written now: {e.Message.TrimEnd('.')}. No write is acknowledged "
                + "until it can. Retrying every second. If the disk is full, free some space.");
            return false;
        }
        catch (Exception e)
        {
            failure = e;
        }

        // Dispatch the history actor inline, because it has the next rows to write. If it has none, the peer also runs here, and so
        // do the messages that it sends to other servers.
        var isOpen = InlineDispatch.Open(InlineDispatch.Few);
        try
        {
            Answer(write, failure, refusals);
        }
        finally
        {
            if (isOpen) InlineDispatch.Close(hasWork);
        }

        return true;
    }

    private void Hold(WriteMessages write)
    {
        held.Enqueue(write);
        Timers.StartPeriodicTimer(TryAgain.Instance, TryAgain.Instance, DatabaseLoss.Pause);
    }

    private void WriteHeld()
    {
        while (held.TryPeek(out var write))
        {
            if (!TryWrite(write))
                return;
            held.Dequeue();
        }

        Timers.Cancel(TryAgain.Instance);
        log.End("write", "The journal can be written again.");
    }

    /// <summary>Serializes the events. An atomic write whose adapter or serializer fails is rejected alone.</summary>
    private List<JournalRow> Rows(WriteMessages write, List<Exception?> refusals)
    {
        var rows = new List<JournalRow>();
        var now = DateTime.UtcNow.Ticks;
        foreach (var envelope in write.Messages)
        {
            if (envelope is not AtomicWrite)
                continue;
            try
            {
                var row = serializer.Serialize(PreparePersistentBatch([envelope]), now)[0];
                if (row.IsSuccess)
                    rows.AddRange(row.Success.Value);
                refusals.Add(row.IsSuccess ? null : row.Failure.Value);
            }
            catch (Exception e)
            {
                refusals.Add(e);
            }
        }

        return rows;
    }

    private void Answer(WriteMessages write, Exception? failure, List<Exception?> refusals)
    {
        var (to, instance) = (write.PersistentActor, write.ActorInstanceId);
        to.Tell(
            failure is null ? WriteMessagesSuccessful.Instance : new WriteMessagesFailed(failure, refusals.Count), Self);
        var next = 0;
        foreach (var envelope in write.Messages)
        {
            if (envelope is not AtomicWrite atomic)
            {
                to.Tell(new LoopMessageSuccess(envelope.Payload, instance), envelope.Sender);
                continue;
            }

            var refusal = refusals[next++];
            foreach (var persistent in (IEnumerable<IPersistentRepresentation>)atomic.Payload)
            {
                object answer = failure is not null ? new WriteMessageFailure(persistent, failure, instance)
                    : refusal is not null ? new WriteMessageRejected(persistent, refusal, instance)
                    : new WriteMessageSuccess(persistent, instance);
                to.Tell(answer, persistent.Sender);
            }
        }
    }

    private IEnumerable<NextStep> Replay(ReplayMessages replay)
    {
        var (id, to) = (replay.PersistenceId, replay.PersistentActor);
        var highest = 0L;
        foreach (var pause in ReadWithRetries(() => highest = StoreOf(id).Highest(id)))
            yield return pause;
        var last = Math.Min(replay.ToSequenceNr, highest);
        var (next, left) = (replay.FromSequenceNr, replay.Max);
        for (var more = true; more && next <= last && left > 0;)
        {
            foreach (var pause in ReadWithRetries(Read))
                yield return pause;
            yield return NextStep.Instance;

            void Read()
            {
                var (rows, bytes) = (0, 0);
                more = false;
                foreach (var row in StoreOf(id).Read(id, next, last))
                {
                    foreach (var adapted in AdaptFromJournal(Deserialize(id, row)))
                        to.Tell(new ReplayedMessage(adapted), ActorRefs.NoSender);
                    next = row.SequenceNumber + 1;
                    bytes += row.Message.Length;
                    more = ++rows == StepRows || bytes >= StepBytes;
                    if (--left == 0 || more)
                        break;
                }
            }
        }

        to.Tell(new RecoverySuccess(highest), Self);
    }

    private Persistent Deserialize(string id, JournalRow row) => new(
        system.Serialization.Deserialize(row.Message, row.Identifier ?? 0, row.Manifest), row.SequenceNumber, id,
        row.Manifest, false, ActorRefs.NoSender, row.WriterUuid, row.Timestamp);

    /// <summary>
    /// Reads, and retries after a pause while the error is transient. A read can need disk space, because SQLite recovers the file
    /// after a crash.
    /// </summary>
    private IEnumerable<NextStep> ReadWithRetries(Action read)
    {
        while (!TryRead(read))
            yield return NextStep.Later;
    }

    private bool TryRead(Action read)
    {
        try
        {
            read();
            log.End("read", "The journal can be read again.");
            return true;
        }
        catch (SqliteException e) when (DatabaseLoss.IsTransient(e))
        {
            log.Warn(
                "read",
                $"The journal {DataSource} cannot be read now: {e.Message.TrimEnd('.')}. Retrying every second. "
                + "If the disk is full, free some space.");
            return false;
        }
    }

    /// <summary>
    /// Deletes in ascending order, so that a crash leaves no gap. As in Akka.Persistence.Sql, the last row is only marked as
    /// deleted, so that its sequence number is not reused.
    /// </summary>
    private IEnumerable<NextStep> Delete(DeleteMessagesTo delete)
    {
        var id = delete.PersistenceId;
        var store = StoreOf(id);
        var (next, last) = store.Extent(id, delete.ToSequenceNr);
        for (var rows = 16L; last > 0 && next < last;)
        {
            next = Math.Min(next + rows, last);
            var began = system.Scheduler.HighResMonotonicClock;
            store.DeleteBefore(id, next);
            rows = system.Scheduler.HighResMonotonicClock - began < StepTime ? rows * 2 : Math.Max(rows / 2, 1);
            yield return NextStep.Instance;
        }

        if (last > 0)
            store.MarkDeleted(id, last);
        while (store == tail && (tail.TryDeleteFile() || tail.TryShrink()))
            yield return NextStep.Instance;
        delete.PersistentActor.Tell(new DeleteMessagesSuccess(delete.ToSequenceNr), Self);
    }

    private void Begin(Work work)
    {
        works.Enqueue(work);
        if (works.Count == 1)
            Step();
    }

    private void Step()
    {
        var work = works.Dequeue();
        var later = false;
        try
        {
            if (work.Steps.MoveNext())
            {
                works.Enqueue(work);
                later = work.Steps.Current == NextStep.Later;
            }
        }
        catch (Exception e)
        {
            work.Failed(e);
        }

        if (later)
            Timers.StartSingleTimer(NextStep.Later, NextStep.Instance, DatabaseLoss.Pause);
        else if (works.Count > 0)
            Self.Tell(NextStep.Instance);
    }

    /// <summary>A replay or a deletion that runs in steps.</summary>
    private sealed class Work(IEnumerable<NextStep> steps, Action<Exception> failed)
    {
        public IEnumerator<NextStep> Steps { get; } = steps.GetEnumerator();

        public Action<Exception> Failed { get; } = failed;
    }

    /// <summary>To itself: run the next step, now or after a pause.</summary>
    private sealed class NextStep
    {
        public static NextStep Instance { get; } = new();

        public static NextStep Later { get; } = new();
    }

    /// <summary>To itself: retry the pending writes.</summary>
    private sealed record TryAgain
    {
        public static TryAgain Instance { get; } = new();
    }
}
