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
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>
/// A journal plug-in for Akka.Persistence that writes the tables of Akka.Persistence.Sql in a SQLite file. It speaks the
/// journal's protocol itself: a write is done when its message was received, so nothing has to be put back in order, and
/// nothing can be given up while it may still happen. Reading and deleting are done a little at a time, between writes.
/// Its dispatcher is blocked while the disk works.
/// </summary>
internal sealed class SqliteJournal : WriteJournalBase, IWithTimers
{
    // What one step reads: a write that comes in between waits for no more than that.
    private const int StepBytes = 256 << 10;
    private const int StepRows = 256;

    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(1);

    private readonly JournalConfig config;
    private readonly ByteArrayJournalSerializer serializer;
    private readonly ExtendedActorSystem system = (ExtendedActorSystem)Context.System;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Queue<Work> works = new();
    private readonly Queue<WriteMessages> held = new();
    private readonly Func<bool> hasWork;
    private JournalFile? opened;

    /// <param name="config">The section of the plug-in: settings of Akka.Persistence.Sql.</param>
    public SqliteJournal(Config config)
    {
        var cell = (ActorCell)Context;
        hasWork = () => cell.HasMessages;
        this.config = new JournalConfig(config.WithFallback(SqlPersistence.DefaultJournalConfiguration));
        serializer = new ByteArrayJournalSerializer(
            this.config, system.Serialization, this.config.PluginConfig.TagSeparator, Guid.NewGuid().ToString("N"));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    // Opened when it is needed, so that whoever needs it is told why it cannot be.
    private JournalFile File => opened ??= new JournalFile(config, system);

    private string DataSource => new SqliteConnectionStringBuilder(config.ConnectionString).DataSource;

    protected override void PostStop()
    {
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
            case GoOn:
                Step();
                return true;
            case TryAgain:
                WriteHeld();
                return true;
            default:
                return false;
        }
    }

    /// <summary>Writes and answers; false, without an answer, if it is to be tried again.</summary>
    private bool TryWrite(WriteMessages write)
    {
        var refusals = new List<Exception?>();
        Exception? failure = null;
        try
        {
            var rows = Rows(write, refusals);
            if (rows.Count > 0)
                File.Write(rows);
        }
        catch (SqliteException e) when (DatabaseLoss.Passes(e))
        {
            if (held.Count == 0)
                log.Warning(
                    "The journal {0} cannot be written now: {1}. No write is acknowledged until it can. This server tries " +
                    "again every second. If the disk is full, free some space.",
                    DataSource, e.Message);
            return false;
        }
        catch (Exception e)
        {
            failure = e;
        }

        // The history runs on this thread, next: it has what is to be written then. If that is nothing, the peer is next, and
        // what it sends to the others.
        var isOpen = HandOver.Open(HandOver.Few);
        Answer(write, failure, refusals);
        if (isOpen) HandOver.Close(hasWork);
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
        log.Info("The journal can be written again.");
    }

    /// <summary>
    /// The rows of all that can be stored. What cannot (an adapter or a serializer fails) is refused, each by itself.
    /// </summary>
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

    private IEnumerable<GoOn> Replay(ReplayMessages replay)
    {
        var (id, to) = (replay.PersistenceId, replay.PersistentActor);
        var highest = 0L;
        foreach (var pause in Patiently(() => highest = File.Highest(id)))
            yield return pause;
        var last = Math.Min(replay.ToSequenceNr, highest);
        var (next, left) = (replay.FromSequenceNr, replay.Max);
        for (var more = true; more && next <= last && left > 0;)
        {
            foreach (var pause in Patiently(Read))
                yield return pause;
            yield return GoOn.Instance;

            void Read()
            {
                var (rows, bytes) = (0, 0);
                more = false;
                File.Read(id, next, last, (persistent, length) =>
                {
                    foreach (var adapted in AdaptFromJournal(persistent))
                        to.Tell(new ReplayedMessage(adapted), ActorRefs.NoSender);
                    next = persistent.SequenceNr + 1;
                    left--;
                    bytes += length;
                    more = ++rows == StepRows || bytes >= StepBytes;
                    return !more && left > 0;
                });
            }
        }

        to.Tell(new RecoverySuccess(highest), Self);
    }

    /// <summary>
    /// Reads, and where the file cannot be read now, tries again after each pause. SQLite writes, too, when it opens a file
    /// whose last user was killed, so it may need room to read.
    /// </summary>
    private IEnumerable<GoOn> Patiently(Action read)
    {
        for (var told = false; !TryRead(read, told); told = true)
            yield return GoOn.Later;
    }

    private bool TryRead(Action read, bool told)
    {
        try
        {
            read();
            if (told)
                log.Info("The journal can be read again.");
            return true;
        }
        catch (SqliteException e) when (DatabaseLoss.Passes(e))
        {
            if (!told)
                log.Warning(
                    "The journal {0} cannot be read now: {1}. This server tries again every second. If the disk is full, free some space.",
                    DataSource, e.Message);
            return false;
        }
    }

    /// <summary>
    /// From the lowest number up, so that what is left has no gap if the server stops in between. As with
    /// Akka.Persistence.Sql the last row stays, marked, for its number must not come again.
    /// </summary>
    private IEnumerable<GoOn> Delete(DeleteMessagesTo delete)
    {
        var id = delete.PersistenceId;
        var (next, last) = File.Extent(id, delete.ToSequenceNr);
        for (var rows = 16L; last > 0 && next < last;)
        {
            next = Math.Min(next + rows, last);
            var began = system.Scheduler.HighResMonotonicClock;
            File.DeleteBefore(id, next);
            rows = system.Scheduler.HighResMonotonicClock - began < StepTime ? rows * 2 : Math.Max(rows / 2, 1);
            yield return GoOn.Instance;
        }

        if (last > 0)
            File.MarkDeleted(id, last);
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
                later = work.Steps.Current == GoOn.Later;
            }
        }
        catch (Exception e)
        {
            work.Failed(e);
        }

        if (later)
            Timers.StartSingleTimer(GoOn.Later, GoOn.Instance, DatabaseLoss.Pause);
        else if (works.Count > 0)
            Self.Tell(GoOn.Instance);
    }

    /// <summary>Something that is done a little at a time.</summary>
    private sealed class Work(IEnumerable<GoOn> steps, Action<Exception> failed)
    {
        public IEnumerator<GoOn> Steps { get; } = steps.GetEnumerator();

        public Action<Exception> Failed { get; } = failed;
    }

    /// <summary>To itself: the next step of what is under way, at once or after a pause.</summary>
    private sealed class GoOn
    {
        public static GoOn Instance { get; } = new();

        public static GoOn Later { get; } = new();
    }

    /// <summary>To itself: what could not be written may be possible now.</summary>
    private sealed record TryAgain
    {
        public static TryAgain Instance { get; } = new();
    }
}
