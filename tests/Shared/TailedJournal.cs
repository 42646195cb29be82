using Akka.Configuration;
using Akka.Persistence.Sql.Journal.Types;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.Testing;

/// <summary>A journal with a tail of small files, without an actor system. Disposing of it leaves the tail.</summary>
internal sealed class TailedJournal : IDisposable
{
    public const string Id = "zab-1";
    public const int FileBytes = 1024;

    private static readonly Config PlugIn = ZabSettings.Reference.GetConfig("akka.zab.journal");

    public TailedJournal(string folder, bool dropsDamage = false)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        var source = SqliteFile.Prepare(DatabaseIn(folder));
        ConnectionPool.Close(source);
        var config = ConfigurationFactory.ParseString($"connection-string = \"{source.Escaped()}\"");
        Table = new JournalFile(JournalRows.ConfigOf(config.WithFallback(PlugIn)), isExclusive: true);
        try
        {
            Tail = new JournalTail(Table, Id, dropsDamage, FileBytes);
        }
        catch
        {
            Table.Dispose();
            throw;
        }
    }

    public string Folder { get; }

    public JournalFile Table { get; }

    public JournalTail Tail { get; }

    public long Last => Tail.Highest(Id);

    public static string DatabaseIn(string folder) => Path.Combine(folder, "journal.db");

    public static string[] FilesIn(string folder) =>
        [.. Directory.GetFiles(folder, "journal.db-rows-*").Order(StringComparer.Ordinal)];

    /// <summary>Returns what a start verifies: the messages that are not deleted, the last row, and damage.</summary>
    public static (List<byte[]> Messages, long Last, string? Damage) Verify(string folder)
    {
        using var database = ReadOnlyDatabase.Open(DatabaseIn(folder))!;
        string? damage = null;
        var rows = JournalRows.Read(database.Connection, PlugIn, Id, found => damage = found).ToList();
        var messages = rows.Where(row => !row.IsDeleted).Select(row => row.Bytes).ToList();
        return (messages, rows.LastOrDefault()?.Number ?? 0, damage);
    }

    public static JournalRow Row(long number, byte[] message, string id = Id) =>
        new() { PersistenceId = id, SequenceNumber = number, Message = message, Manifest = "m", Identifier = 7 };

    /// <summary>Appends one commit.</summary>
    public void Write(params byte[][] messages)
    {
        var first = Last + 1;
        Tail.Write([.. messages.Select((message, i) => Row(first + i, message))]);
    }

    /// <summary>Deletes as the plug-in does.</summary>
    public void Delete(long to)
    {
        if (Tail.Extent(Id, to).Highest is not (> 0 and var last))
            return;
        Tail.DeleteBefore(Id, last);
        Tail.MarkDeleted(Id, last);
        while (Tail.TryDeleteFile() || Tail.TryShrink())
            continue;
    }

    public List<byte[]> Read(long from = 1, long to = long.MaxValue) =>
        [.. Tail.Read(Id, from, to).Select(static row => row.Message)];

    /// <summary>Copies the files as a killed process leaves them, and returns the new folder.</summary>
    public string CopyTo(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Folder).Where(file => !file.EndsWith("-shm", StringComparison.Ordinal)))
            File.WriteAllBytes(Path.Combine(folder, Path.GetFileName(file)), OpenFile.ReadAllBytes(file));
        return folder;
    }

    public void Dispose()
    {
        Tail.Dispose();
        Table.Dispose();
    }
}
