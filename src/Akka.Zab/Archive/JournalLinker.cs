using Akka.Event;
using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>A batch in a file of the journal.</summary>
/// <param name="LastZxid">Its last transaction.</param>
/// <param name="Position">Where its authors start. The batch's bytes follow them.</param>
/// <param name="Size">The length of both.</param>
internal readonly record struct StoredBatch(long LastZxid, long Position, int Size);

/// <summary>A file of the journal whose batches are durable, and never change.</summary>
/// <param name="Path">The file, which the journal may delete at any time.</param>
/// <param name="Batches">All its batches, including those that were truncated later.</param>
internal sealed record FullJournalFile(string Path, IReadOnlyList<StoredBatch> Batches)
{
    /// <summary>Returns the index from which a list has exactly this file's batches; null if it does not.</summary>
    public int? IndexIn(IReadOnlyList<TxnBatch> batches)
    {
        var first = batches.TakeWhile(batch => batch.LastZxid < Batches[0].LastZxid).Count();
        return batches.Skip(first).Take(Batches.Count).Select(static batch => (batch.LastZxid, batch.Size))
            .SequenceEqual(Batches.Select(static batch => (batch.LastZxid, batch.Size))) ? first : null;
    }
}

/// <summary>
/// Saves the second write of a burst: its batches wait until the journal has filled a file with them, which the archive
/// then hard-links. For one thread.
/// </summary>
internal sealed class JournalLinker(
    ArchiveSettings settings, ArchiveFolderWriter files, IArchiveJournal journal, ArchiveHealth health,
    TimeProvider time)
{
    // A step with less was started by the feed's timer, so no file would fill in time.
    private const int BurstBytes = 256 << 10;

    // A burst starts within a file, which cannot be linked, so the next one is full only after twice its size.
    private readonly long _maxPendingBytes = Math.Min(3 * RowFormat.TailFileBytes, settings.MaxQueueBytes);

    // Retention deletes whole segments, so a small archive needs smaller ones.
    private bool _isEnabled = settings is { LinkedJournal: not null, SegmentBytes: ArchiveSettings.MaxSegmentBytes };
    private long _waitingSince;

    /// <summary>How much longer the pending batches may wait.</summary>
    public TimeSpan Remaining => ArchiveFeed.MaxDelay - time.GetElapsedTime(_waitingSince);

    /// <summary>Links the full files, and returns true if the remaining batches may wait for the next one.</summary>
    /// <param name="addedBytes">The size of the batches that were appended since the last call.</param>
    public bool TryDefer(long addedBytes)
    {
        var startsWaiting = files.PendingBytes == addedBytes;
        if (!_isEnabled || (startsWaiting && addedBytes < BurstBytes))
            return false;
        if ((files.PendingBytes >= RowFormat.TailFileBytes && LinkFullFiles()) || startsWaiting)
            _waitingSince = time.GetTimestamp();
        return _isEnabled && files.PendingBytes < _maxPendingBytes && Remaining > TimeSpan.Zero;
    }

    private bool LinkFullFiles()
    {
        var before = files.PendingBytes;
        foreach (var file in journal.FullFiles(files.Pending[0].LastZxid))
        {
            // A journal that has deleted the file proves nothing about the file system's support for links.
            if (file.IndexIn(files.Pending) is not { } first || files.TryLink(file, first) || !File.Exists(file.Path))
                continue;
            health.Log(LogLevel.InfoLevel, $"{file.Path} cannot be hard-linked, so all writes are copied from now on.");
            _isEnabled = false;
            break;
        }

        return files.PendingBytes < before;
    }
}
