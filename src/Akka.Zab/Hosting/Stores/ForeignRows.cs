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
            RefuseMismatch(settings, config, journalHasRows: false, journalIsNamed: false);
        }
    }

    /// <summary>Predicts the refusals of a start that do not depend on which owner the rows name.</summary>
    /// <inheritdoc cref="RefuseWithoutJournalFile"/>
    public static void Predict(ZabSettings settings, Config config)
    {
        foreach (var store in new[] { settings.Journal, settings.Snapshots }.Where(static store => store.IsPostgres))
            new PostgresTables(settings, store, config).Verify();
        RefuseWithoutJournalFile(settings, config);
        if (!settings.Journal.IsPostgres || !IsNewFolder(settings))
            return;
        var journal = new PostgresTables(settings, settings.Journal, config);
        var id = settings.History.PersistenceId;
        var hasRows = journal.HasRows(id);
        var isNamed = journal.HasRows(RowOwner.PersistenceIdOf(id));
        if (settings.Snapshots.IsPostgres)
            RefuseMismatch(settings, config, hasRows, isNamed);
        if (hasRows && isNamed && settings.RowOwner is null && FolderId.Read(settings.DataFolder) is null)
            throw new SettingProblem(RowOwner.Refusal(id, "journal"), settings.Journal.Key).ToException();
    }

    /// <summary>True if neither a server nor a restore has written a row from the member's data folder.</summary>
    public static bool IsNewFolder(ZabSettings settings) =>
        HighWaterMark.Read(MarkOf(settings), settings.ServerId) is null or { Row: 0 }
        && (!Directory.Exists(settings.DataFolder) || new FolderMarks(settings.DataFolder).Command is null);

    private static string MarkOf(ZabSettings settings) => Path.Combine(settings.DataFolder, DataFolder.MarkName);

    private static void RefuseMismatch(ZabSettings settings, Config config, bool journalHasRows, bool journalIsNamed)
    {
        var server = settings.History.PersistenceId;
        var snapshots = new PostgresTables(settings, settings.Snapshots, config);
        var areNamed = snapshots.HasRows(RowOwner.PersistenceIdOf(server));
        if (RowOwner.FindMismatch(server, journalHasRows, journalIsNamed, areNamed) is { } mismatch)
            throw new SettingProblem(mismatch, (areNamed ? settings.Snapshots : settings.Journal).Key).ToException();
    }
}
