using Akka.Persistence.Sql.Journal.Types;

namespace Akka.Zab.Journal;

/// <summary>
/// Reads the whole commits of a tail, up to its end or its first damage, and changes nothing. Each commit is synced
/// before the next is written, so only the last can be torn, and any trace of a later one proves damage.
/// </summary>
/// <param name="database">The path of the SQLite file.</param>
/// <param name="marker">The marker in its table; null if there is none.</param>
internal sealed class TailScan(string database, TailMarker? marker)
{
    /// <summary>The files, without empty ones whose creation was interrupted before the marker named them.</summary>
    public List<long> Files { get; } =
        TailFile.List(database).FindAll(file => file == marker?.NewestFile || HasRecords(database, file));

    /// <summary>A clause about what ended the scan; null if the tail is intact.</summary>
    public string? Damage { get; private set; }

    /// <summary>The row after the last whole commit.</summary>
    public long NextRow { get; private set; }

    /// <summary>Where the last whole commit of the last file is. Empty if that file has none.</summary>
    public (long Start, long End) LastCommit { get; private set; }

    /// <summary>Returns the rows from a number on, which is at least the marker's.</summary>
    public IEnumerable<JournalRow> Rows(long from)
    {
        if (marker is not { NewestFile: > 0 })
        {
            if (Files.Find(file => file >= (marker?.FirstRow ?? 0)) is > 0 and var stray)
                Damage = $"{NameOf(stray)} does not continue {Path.GetFileName(database)}";
            yield break;
        }

        var start = Files.FindLastIndex(file => file <= from);
        NextRow = start < 0 ? from : Files[start];
        foreach (var file in Files[Math.Max(start, 0)..])
        {
            if (file != NextRow)
                Damage = $"row {NextRow} of the journal is missing or invalid, and {NameOf(file)} follows";
            foreach (var row in Damage is null ? RowsOf(file, from) : [])
                yield return row;
            if (Damage is not null)
                yield break;
        }

        Damage = Files.LastOrDefault() < marker.NewestFile ? $"{NameOf(marker.NewestFile)} is missing"
            : NextRow < from ? $"{NameOf(Files[^1])} ends before row {from - 1}"
            : null;
    }

    private static bool HasRecords(string database, long firstRow)
    {
        using var file = new TailFile(database, firstRow, id: 0);
        return file.HasRecords();
    }

    private IEnumerable<JournalRow> RowsOf(long firstRow, long from)
    {
        using var file = new TailFile(database, firstRow, marker!.Id);
        if (!file.HasHeader)
        {
            Damage = $"the header of {NameOf(firstRow)} is invalid, or of another journal";
            yield break;
        }

        LastCommit = (file.Position, file.Position);
        List<JournalRow> commit = [];
        var number = firstRow;
        for (; file.TryRead(number, skips: number < from, out var row, out var endsCommit); number++)
        {
            if (row is not null)
                commit.Add(row);
            if (!endsCommit)
                continue;
            NextRow = number + 1;
            LastCommit = (LastCommit.End, file.Position);
            foreach (var committed in commit)
                yield return committed;
            commit.Clear();
        }

        if (file.HasCommitAfter(LastCommit.End, NextRow))
            Damage = $"row {number} in {NameOf(firstRow)} is invalid, and committed rows follow it";
    }

    private string NameOf(long file) => Path.GetFileName(TailFile.PathOf(database, file));
}
