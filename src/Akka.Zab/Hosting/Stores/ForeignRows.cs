using System.Text;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>Finds rows in PostgreSQL that a start must leave alone. Uses no plug-in, and writes nothing.</summary>
internal static class ForeignRows
{
    /// <summary>Refuses the snapshots of another journal, if this server has no journal file yet.</summary>
    /// <param name="settings">The member.</param>
    /// <param name="config">The configuration of its actor system, with the defaults.</param>
    /// <exception cref="ConfigurationException">There are some, or the database cannot be used.</exception>
    public static void RefuseWithoutJournalFile(ZabSettings settings, Config config)
    {
        // A folder whose damaged journal was moved aside still has its mark.
        if (settings.Snapshots.IsPostgres && DatabaseFiles.JournalOf(settings) is { } file && !File.Exists(file)
            && !File.Exists(MarkOf(settings)))
        {
            var server = settings.History.PersistenceId;
            var snapshots = new PostgresTables(settings, settings.Snapshots, config);
            var areNamed = snapshots.LastRow(RowOwner.PersistenceIdOf(server)) is not null;
            if (RowOwner.FindMismatch(server, journalHasRows: false, journalIsNamed: false, areNamed) is { } mismatch)
                throw new SettingProblem(mismatch, settings.Snapshots.Key).ToException();
        }
    }

    /// <summary>Predicts the refusals of a start.</summary>
    /// <inheritdoc cref="RefuseWithoutJournalFile"/>
    public static void Predict(ZabSettings settings, Config config)
    {
        foreach (var store in new[] { settings.Journal, settings.Snapshots }.Where(static store => store.IsPostgres))
            new PostgresTables(settings, store, config).Verify();
        RefuseWithoutJournalFile(settings, config);
        var (server, owner) = (settings.History.PersistenceId, OwnerOf(settings, config));
        // The mark is read first, so that a running server cannot move it beyond the last row.
        var marked = HighWaterMark.Read(MarkOf(settings), settings.ServerId)?.Row ?? 0;
        var lastRow = owner.InJournal
            ? new PostgresTables(settings, settings.Journal, config).LastRow(server)?.Number ?? 0
            : marked;
        var inJournal = owner.InJournal ? OwnerIn(settings.Journal, settings, config) : null;
        var inSnapshots = owner.InSnapshots ? OwnerIn(settings.Snapshots, settings, config) : null;
        if (owner.FindRefusal(server, inJournal, inSnapshots, lastRow, marked) is { } refusal)
        {
            throw new SettingProblem(refusal, (inJournal is null ? settings.Snapshots : settings.Journal).Key)
                .ToException();
        }
    }

    /// <summary>Returns the owner for the member's data folder, with a new id if it has no name yet.</summary>
    public static RowOwner OwnerOf(ZabSettings settings, Config config)
    {
        var stored = FolderId.Read(settings.DataFolder);
        // Only journals of SQL have a mark that shows whether a folder is new.
        var isNew = DatabaseFiles.IsSql(settings.Journal, config) && IsNewFolder(settings);
        return new RowOwner(
            settings.RowOwner ?? stored ?? FolderId.Generate(), isNew, IsInPostgres(settings.Journal, config),
            IsInPostgres(settings.Snapshots, config))
        {
            FolderId = stored,
        };
    }

    /// <summary>True if a supported plug-in keeps a store in PostgreSQL.</summary>
    public static bool IsInPostgres(StoreSettings store, Config config) =>
        store.IsPostgres && DatabaseFiles.IsSql(store, config);

    /// <summary>True if neither a server nor a restore has written a row from the member's data folder.</summary>
    private static bool IsNewFolder(ZabSettings settings) =>
        HighWaterMark.Read(MarkOf(settings), settings.ServerId) is null or { Row: 0 }
        && (!Directory.Exists(settings.DataFolder) || new FolderMarks(settings.DataFolder).Command is null);

    private static string MarkOf(ZabSettings settings) => Path.Combine(settings.DataFolder, DataFolder.MarkName);

    private static string? OwnerIn(StoreSettings store, ZabSettings settings, Config config) =>
        new PostgresTables(settings, store, config).LastRow(RowOwner.PersistenceIdOf(settings.History.PersistenceId))
            is { } row ? Encoding.UTF8.GetString(HistorySerializer.ReadPart(row.Bytes, row.Manifest)) : null;
}
