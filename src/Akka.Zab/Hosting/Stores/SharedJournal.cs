using System.Data.Common;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Zab.History;
using Akka.Zab.Journal;

namespace Akka.Zab.Hosting;

/// <summary>Detects a journal table that an application's Akka.Persistence.Sql uses too.</summary>
internal static class SharedJournal
{
    private const string Journals = "akka.persistence.journal";

    private const string Remedy = "Give the member its own database. In PostgreSQL, you can instead create a schema, "
        + "and name it in akka.zab.journal.default.schema-name and akka.zab.snapshots.default.schema-name.";

    /// <summary>Returns a warning if the table has rows that are not a server's; else null.</summary>
    /// <param name="journal">The member's journal.</param>
    /// <param name="config">The configuration of its actor system, with the defaults.</param>
    /// <exception cref="ConfigurationException">The table lacks a column, so no write could succeed.</exception>
    public static string? FindOtherRows(StoreSettings journal, Config config)
    {
        if (!DatabaseFiles.IsSql(journal, config))
            return null;
        try
        {
            using var file = DatabaseFiles.NamedFile(journal) is { } path ? ReadOnlyDatabase.Open(path) : null;
            using var server = journal.IsPostgres ? PostgresDatabase.Open(journal) : null;
            return (file?.Connection ?? (DbConnection?)server) is { } connection
                ? Inspect(connection, journal, JournalRows.ConfigOf(config.GetConfig(journal.Key)))
                : null;
        }
        catch (DbException)
        {
            // The table does not exist yet. The plug-in reports any other error.
            return null;
        }
    }

    /// <summary>Returns a warning if another plug-in of the actor system names the table; else null.</summary>
    public static string? FindOtherPlugIn(ActorSystem system, StoreSettings journal)
    {
        var config = system.Settings.Config;
        if (journal.ConnectionString.Length == 0 || !DatabaseFiles.IsSql(journal, config) || !config.HasPath(Journals))
            return null;
        var keys = config.GetConfig(Journals).AsEnumerable().Select(static entry => $"{Journals}.{entry.Key}")
            .Append(config.GetString($"{Journals}.plugin", ""));
        return keys.FirstOrDefault(UsesTable) is { } other ? Warning(journal, other) : null;

        bool UsesTable(string key)
        {
            if (key.Length == 0 || key == journal.Key || config.GetValue(key)?.IsObject() != true)
                return false;
            var section = config.GetConfig(key);
            var store = new StoreSettings(
                key, section.GetString("provider-name", ""), section.GetString("connection-string", ""));
            if (DatabaseFiles.IsSql(store, config)
                && ApplicationDataOptions.Find(system, section.GetString("plugin-id", key)) is { } options)
                store = store.With(options);
            return store.Provider.Length > 0 && WrittenStores.IsSameDatabase(journal, store)
                && TableOf(key) == TableOf(journal.Key);
        }

        string TableOf(string key) => NameOf(
            journal, new(config.GetConfig(key).WithFallback(SqlPersistence.DefaultJournalConfiguration)));
    }

    private static string? Inspect(DbConnection connection, StoreSettings journal, JournalConfig plugIn)
    {
        var (table, layout) = (NameOf(journal, plugIn.TableConfig), plugIn.TableConfig.EventJournalTable);
        var names = layout.ColumnNames;
        string?[] written =
        [
            names.PersistenceId, names.SequenceNumber, names.Created, names.Deleted, names.Message, names.Manifest,
            names.Identifier, plugIn.PluginConfig.TagMode == TagMode.TagTable ? null : names.Tags,
            layout.UseWriterUuidColumn ? names.WriterUuid : null,
        ];
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT * FROM {table} LIMIT 0";
        using (var empty = command.ExecuteReader())
        {
            var columns = Enumerable.Range(0, empty.FieldCount).Select(empty.GetName);
            if (written.OfType<string>().Except(columns, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } lost)
                throw journal.Problem($"The table {table} in the database of {journal.Source} has no column '{lost}'. "
                    + "It was created with other settings, such as those of an application's Akka.Persistence.Sql. "
                    + Remedy).ToException();
        }

        // The servers' ids sort together, so the two ends of the index show any other.
        var id = PostgresAppender.Quoted(names.PersistenceId);
        command.CommandText = $"SELECT min({id}) FROM {table} UNION ALL SELECT max({id}) FROM {table}";
        using var ends = command.ExecuteReader();
        while (ends.Read())
            if (ends.GetValue(0) is string other && !other.StartsWith(HistorySettings.Prefix, StringComparison.Ordinal))
                return Warning(journal, $"the events of '{other}'");
        return null;
    }

    // SQLite has no schemas.
    private static string NameOf(StoreSettings journal, JournalTableConfig tables) =>
        PostgresAppender.TableOf(journal.IsSqlite ? null : tables.SchemaName, tables.EventJournalTable.Name);

    private static string Warning(StoreSettings journal, string other) =>
        $"{journal.Key} shares its table with {other}, so the member's rows appear in the application's queries. "
        + $"{Remedy} Move its rows, whose persistence ids start with '{HistorySettings.Prefix}', while it is stopped.";
}
