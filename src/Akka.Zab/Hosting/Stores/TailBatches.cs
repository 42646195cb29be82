using Akka.Zab.Archive;
using Akka.Zab.History;
using Akka.Zab.Journal;

namespace Akka.Zab.Hosting;

/// <summary>Locates the batches in the tail of a running journal, without its help.</summary>
internal static class TailBatches
{
    /// <inheritdoc cref="IArchiveJournal.FullFiles"/>
    /// <param name="database">The journal's SQLite file.</param>
    /// <param name="fromZxid">The end of the oldest batch that a file may have.</param>
    public static List<FullJournalFile> FullFiles(string database, long fromZxid)
    {
        List<FullJournalFile> found = [];
        try
        {
            var files = TailFile.List(database);
            for (var i = files.Count - 2; i >= 0; i--)
            {
                using var file = new TailFile(database, files[i], id: null);
                List<StoredBatch> batches = [];
                for (var row = files[i]; row < files[i + 1]; row++)
                {
                    var head = file.ReadHead(row, HistorySerializer.LocatingBytes);
                    if (HistorySerializer.Locate(head.Manifest, head.Start) is not var (lastZxid, offset))
                        continue;
                    if (lastZxid < fromZxid)
                        return found;
                    batches.Add(new StoredBatch(lastZxid, head.Position + offset, head.Length - offset));
                }

                if (batches.Count > 0)
                    found.Insert(0, new FullJournalFile(TailFile.PathOf(database, files[i]), batches));
                if (batches is [var first, ..] && first.LastZxid == fromZxid)
                    break;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // The file was deleted after a snapshot, or is unreadable. The archive has its batches in memory.
        }

        return found;
    }
}
