using Akka.Zab.History;
using Akka.Zab.Journal;

namespace Akka.Zab.Hosting;

/// <summary>Reads the rows of a journal once, up to the first that is missing or damaged.</summary>
internal sealed class JournalScan(IEnumerable<StoredRow> rows)
{
    /// <summary>The first row that is not deleted; 0 if there is none so far.</summary>
    public long FirstRow { get; private set; }

    /// <summary>The last row that was read; during the scan, that of the current event.</summary>
    public long LastRow { get; private set; }

    /// <summary>A clause about the row that ended the scan; null if all are intact.</summary>
    public string? Damage { get; private set; }

    /// <exception cref="UnverifiableException">An intact row is of an unknown kind.</exception>
    public IEnumerable<HistoryEvent> Events()
    {
        foreach (var row in rows)
        {
            // Deletion marks only rows at the beginning.
            if (FirstRow > 0 && (row.Number != LastRow + 1 || row.IsDeleted))
            {
                Damage = $"row {LastRow + 1} of the journal is missing";
                yield break;
            }

            LastRow = row.Number;
            if (row.IsDeleted)
                continue;
            if (row.Serializer != HistorySerializer.Id || !HistorySerializer.IsIntact(row.Bytes, row.Manifest))
            {
                Damage = $"row {row.Number} of the journal has a wrong checksum";
                yield break;
            }

            FirstRow = FirstRow == 0 ? row.Number : FirstRow;
            yield return Parse(row);
        }
    }

    private static HistoryEvent Parse(StoredRow row)
    {
        try
        {
            return (HistoryEvent)HistorySerializer.Read(row.Bytes, row.Manifest);
        }
        catch (UnreadableRowException unknownKind)
        {
            throw new UnverifiableException(unknownKind);
        }
    }
}
