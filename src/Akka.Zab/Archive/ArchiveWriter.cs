using Akka.Event;
using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Keeps an archive up to date with its feed, one <see cref="Step"/> at a time and on one thread. No failure leaves this class: it
/// is reported, the batches are dropped, and a later step catches up from the journal or starts a new run.
/// </summary>
/// <param name="settings">The archive's settings.</param>
/// <param name="feed">The committed batches.</param>
/// <param name="journal">Has the batches that the feed lacks.</param>
/// <param name="health">Receives failures and sizes.</param>
/// <param name="inBackground">Starts the writing of a base, and asks for a step when that has ended.</param>
internal sealed class ArchiveWriter(
    ArchiveSettings settings, ArchiveFeed feed, IArchiveJournal journal, ArchiveHealth health,
    Func<Func<BaseSchedule>, Task<BaseSchedule>> inBackground) : IDisposable
{
    /// <summary>The free space that an archive leaves on its disk, which may also hold the journal.</summary>
    public const long ReservedBytes = 64 << 20;

    /// <summary>The pause after a failure.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>How long after they were written the segments of a backup are synced.</summary>
    public static readonly TimeSpan SyncDelay = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1), ShortestPause = TimeSpan.FromMilliseconds(10);

    private readonly ArchiveFolderWriter files = new(settings.Folder, settings.SegmentBytes);
    private readonly List<TaskCompletionSource> waiting = [];
    private FileStream? folderLock;
    private ITimer? watchdog;

    // Null until the current run has a base.
    private BaseSchedule? schedule;
    private (Task<BaseSchedule> Task, CancellationTokenSource Cancellation)? writing;
    private (string Reason, long At)? failure;
    private int failuresInRow;
    private long? cleanedAt, unsyncedSince;
    private long bytesAtCleanUp, bytesBeforeBase;

    private TimeProvider Time => settings.Time;

    private TimeSpan CleanUpInterval => Min(LongestPause, settings.Every);

    // A full disk would otherwise be hit with a whole base every few seconds.
    private TimeSpan UntilRetry => failure is { At: var at }
        ? Min(RetryDelay * Math.Pow(2, Math.Min(failuresInRow - 1, 3)), Max(RetryDelay, settings.Every)) - Time.GetElapsedTime(at)
        : TimeSpan.Zero;

    /// <summary>Does what is due, and returns the time until the next step is, if no batch comes first.</summary>
    public TimeSpan Step()
    {
        using var timer = watchdog = health.WatchForStall();
        if (feed.Take() is not { } work)
            return Timeout.InfiniteTimeSpan;
        if (work.Flushed is not null)
            waiting.Add(work.Flushed);
        try
        {
            if (work.WasReset)
                Close();
            if (files.End is not null || UntilRetry <= TimeSpan.Zero)
                Write(work);
        }
        catch (OperationCanceledException)
        {
            // The member is stopping, and its journal no longer replies.
            Close();
        }
        catch (Exception e)
        {
            Close();
            Fail(e);
        }

        AnswerWaiting();
        return UntilNextStep();
    }

    /// <summary>Writes the remaining batches, and closes the archive. What is lost here, the next start reads from the journal.</summary>
    /// <param name="timeout">How long a base that is being written may take to finish.</param>
    public void Finish(TimeSpan timeout)
    {
        try
        {
            if (feed.Take() is not { } work)
                return;
            if (work.Flushed is not null)
                waiting.Add(work.Flushed);
            if (!work.WasReset && files.End?.Zxid == work.Start.LastZxid)
            {
                Append(work.Batches, work.Tree.LastZxid);
                if (settings.IsBackup)
                    ArchiveFolderWriter.Sync(files.TakeUnsynced());
            }

            if (writing is { Task: var task })
                Task.WaitAny([task], timeout);
        }
        catch (Exception e)
        {
            health.Log(LogLevel.WarningLevel, $"the last transactions could not be written. {e.Message}");
        }
    }

    /// <summary>Closes the files without writing any more.</summary>
    public void Dispose()
    {
        Close();
        failure = ("The server is stopping.", Time.GetTimestamp());
        AnswerWaiting();
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => other < one ? other : one;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => other > one ? other : one;

    private TimeSpan UntilNextStep()
    {
        var next = CleanUpInterval;
        if (writing is null && failure is not null)
            next = Min(next, UntilRetry);
        else if (writing is null && settings.IsBackup && schedule is not null)
            next = Min(next, schedule.Remaining(settings, Time.GetUtcNow()));
        if (unsyncedSince is { } since)
            next = Min(next, SyncDelay - Time.GetElapsedTime(since));
        return Max(next, ShortestPause);
    }

    private void Write(ArchiveWork work)
    {
        if (files.End is null)
        {
            Attach(work);
        }
        else if (files.End.Value.Zxid != work.Start.LastZxid && !CatchUp(work.Start.LastZxid))
        {
            health.Failed("The disk is too slow for the rate of writes.");
            StartRun(work, journal.EnsembleId(), isNewTimeline: false);
        }

        Append(work.Batches, work.Tree.LastZxid);
        if (writing is { Task.IsCompleted: true })
            EndBase();
        if (writing is null && UntilRetry <= TimeSpan.Zero)
        {
            if (IsBaseDue(work.Tree))
                BeginBase(work.Tree, Time.GetUtcNow());
            else
                Succeed();
        }

        SyncIfDue();
        CleanUpIfDue();
    }

    /// <summary>Opens the archive, and continues its last run if the member's history does.</summary>
    private void Attach(ArchiveWork work)
    {
        OwnerOnly.CreateFolder(settings.Folder);
        // The history is protected by the lock of the data folder.
        if (settings.IsBackup)
            folderLock = OwnerOnly.Open(Path.Combine(settings.Folder, "lock"), FileMode.OpenOrCreate, FileShare.None);
        var newest = files.Open(damage => health.Log(LogLevel.WarningLevel, $"{damage} The rest is replaced from the journal."));
        CleanUp();
        RequireSpace();
        var ensembleId = journal.EnsembleId();
        if (files.End is not { } end || newest is null)
        {
            StartRun(work, ensembleId, isNewTimeline: false);
            return;
        }

        var continuity = ArchiveContinuity.Of(end, Find(work, end.Zxid), work.Tree.LastZxid, ensembleId);
        // No batch precedes a snapshot from the leader, so the trees are compared.
        if (continuity == Continuity.Unproven && newest.Zxid == end.Zxid && work.Start.LastZxid == end.Zxid
            && PendingBase.Holds(newest, work.Start))
        {
            continuity = Continuity.Continues;
        }

        if (continuity == Continuity.Continues && CatchUp(work.Start.LastZxid))
        {
            schedule = new BaseSchedule(newest, TimeSpan.Zero);
            files.SetEnsemble(ensembleId);
        }
        else
        {
            StartRun(work, ensembleId, isNewTimeline: continuity == Continuity.Diverged);
        }
    }

    private (long Zxid, long Checksum) Find(ArchiveWork work, long zxid) =>
        work.Batches.FindLast(batch => batch.LastZxid <= zxid) is { } queued
            ? (queued.LastZxid, BatchChecksum.Of(queued.Bytes))
            : journal.Find(zxid);

    /// <summary>Appends the journal's batches up to a zxid; returns false if the journal lacks some.</summary>
    private bool CatchUp(long zxid)
    {
        while (files.End!.Value.Zxid is var end && end < zxid)
        {
            Append(journal.Read(end), zxid);
            if (files.End.Value.Zxid == end)
                return false;
        }

        return true;
    }

    private void StartRun(ArchiveWork work, long ensembleId, bool isNewTimeline)
    {
        AbandonBase();
        // A backup is expected to be current, and a history to go back as far as it can.
        var (tree, time) = (settings.IsBackup ? work.Tree : work.Start, Time.GetUtcNow());
        if (tree.LastZxid < work.Tree.LastZxid && Segment.TimeOf(TxnCodec.Decode(work.Batches[0])[0]) is var first && first < time)
            time = first;
        if (files.End is { Zxid: var end } && (isNewTimeline || end != tree.LastZxid))
        {
            health.Log(LogLevel.InfoLevel, isNewTimeline
                ? $"this server's data does not continue the archive, which ends at {Zxid.Text(end)}. A new timeline starts at {Zxid.Text(tree.LastZxid)}."
                : $"there is a gap from {Zxid.Text(end)} to {Zxid.Text(tree.LastZxid)}, because the journal does not have these transactions.");
        }

        var known = Find(work, tree.LastZxid);
        var checksum = known.Zxid == tree.LastZxid ? known.Checksum : BatchChecksum.Unknown;
        files.StartRun(new ArchivePoint(tree.LastZxid, checksum, ensembleId), time, isNewTimeline);
        schedule = null;
        BeginBase(tree, time);
    }

    /// <summary>Writes those of the batches that follow the end of the archive, up to a zxid.</summary>
    private void Append(IReadOnlyList<TxnBatch> batches, long lastZxid)
    {
        watchdog?.Change(ArchiveHealth.StallTimeout, ArchiveHealth.StallTimeout);
        if (batches.Count > 0)
            RequireSpace();
        var before = files.BytesSinceBase;
        foreach (var batch in batches)
        {
            if (batch.LastZxid <= files.End!.Value.Zxid || batch.LastZxid > lastZxid)
                continue;
            files.Append(batch);
            if (files.End.Value.EnsembleId == 0 && TxnCodec.IsReadmit(batch))
                files.SetEnsemble(((ReadmitTxn)TxnCodec.Decode(batch)[0].Body).EnsembleId);
        }

        files.Flush();
        health.Grew(files.BytesSinceBase - before);
    }

    private bool IsBaseDue(ZnodeTree tree) => schedule is null || schedule.IsDue(
        settings, Time.GetUtcNow(), tree.LastZxid == schedule.Last.Zxid ? 0 : files.BytesSinceBase, tree.Footprint, SizeLimit());

    private void BeginBase(ZnodeTree tree, DateTimeOffset time)
    {
        bytesBeforeBase = files.BytesSinceBase;
        // The name of a base has whole milliseconds.
        var pending = files.PrepareBase(tree, DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds()));
        var cancellation = new CancellationTokenSource();
        writing = (inBackground(() => WriteBase(pending, cancellation.Token)), cancellation);
    }

    private BaseSchedule WriteBase(PendingBase pending, CancellationToken cancellationToken)
    {
        var started = Time.GetTimestamp();
        using var stall = health.WatchForStall();
        var file = pending.Write(verifies: settings.IsBackup, () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            stall.Change(ArchiveHealth.StallTimeout, ArchiveHealth.StallTimeout);
            RequireSpace();
        });
        return new BaseSchedule(file, Time.GetElapsedTime(started));
    }

    private void EndBase()
    {
        var (task, cancellation) = writing!.Value;
        cancellation.Dispose();
        writing = null;
        // A run continues if it has an earlier base, which still reaches every later point.
        if (schedule is not null && task.Exception?.InnerException is { } cause)
        {
            files.BytesSinceBase += bytesBeforeBase;
            Fail(cause);
            return;
        }

        schedule = task.GetAwaiter().GetResult();
        Succeed();
        if (settings.IsBackup)
            health.Log(LogLevel.InfoLevel, $"wrote and verified {Path.GetRelativePath(settings.Folder, schedule.Last.Path)} ({schedule.Last.Bytes} bytes).");
        CleanUp();
    }

    private void AbandonBase()
    {
        if (writing is not var (task, cancellation))
            return;
        cancellation.Cancel();
        Task.WaitAny(task);
        _ = task.Exception;
        cancellation.Dispose();
        writing = null;
    }

    private void SyncIfDue()
    {
        if (!settings.IsBackup || !files.HasUnsynced)
        {
            unsyncedSince = null;
        }
        else if (Time.GetElapsedTime(unsyncedSince ??= Time.GetTimestamp()) >= SyncDelay)
        {
            ArchiveFolderWriter.Sync(files.TakeUnsynced());
            unsyncedSince = null;
        }
    }

    private void CleanUpIfDue()
    {
        if (cleanedAt is not { } at || Time.GetElapsedTime(at) >= CleanUpInterval
            || (health.Bytes - bytesAtCleanUp >= settings.SegmentBytes && health.Bytes > SizeLimit()))
        {
            CleanUp();
        }
    }

    private void CleanUp()
    {
        health.Listed(ArchiveRetention.Apply(settings.Folder, settings.Keep, Time.GetUtcNow() - settings.KeepFor, SizeLimit()));
        (cleanedAt, bytesAtCleanUp) = (Time.GetTimestamp(), health.Bytes);
    }

    /// <summary>The history takes at most a quarter of the space that the journal and the snapshots could grow into.</summary>
    private long SizeLimit() => settings.IsBackup
        ? settings.MaxBytes
        : Math.Min(settings.MaxBytes, (settings.FreeBytes(settings.Folder) / 4) + (health.Bytes / 4));

    private void RequireSpace()
    {
        if (settings.FreeBytes(settings.Folder) < ReservedBytes)
            throw new IOException($"The disk is full: less than {ReservedBytes >> 20} MiB are free.");
    }

    private void Succeed()
    {
        (failure, failuresInRow) = (null, 0);
        health.Succeeded();
    }

    private void Fail(Exception cause)
    {
        failure = (cause.Message, Time.GetTimestamp());
        failuresInRow++;
        health.Failed(cause.Message);
    }

    private void AnswerWaiting()
    {
        var isReadable = files.End is not null && schedule is not null;
        if (!isReadable && writing is not null)
            return;
        foreach (var flushed in waiting)
        {
            if (isReadable)
                flushed.SetResult();
            else
                flushed.SetException(new NotArchivedException(NotArchivedReason.Unavailable, $"This server cannot write its history. {failure?.Reason}"));
        }

        waiting.Clear();
    }

    private void Close()
    {
        AbandonBase();
        (schedule, unsyncedSince) = (null, null);
        try
        {
            using (folderLock)
                files.Dispose();
        }
        catch (IOException)
        {
            // Network file systems report failed writes on closing. The next attach finds what is missing.
        }

        folderLock = null;
    }
}
