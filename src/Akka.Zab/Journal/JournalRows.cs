using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>A row of the journal as it is stored.</summary>
internal sealed record StoredRow(long Number, bool IsDeleted, int Serializer, string Manifest, byte[] Bytes);

/// <summary>Reads the journal in a SQLite file and its tail, without an actor system.</summary>
internal static class JournalRows
{
    /// <summary>All rows of one server in order, including those that are marked as deleted.</summary>
    /// <param name="plugIn">The plug-in's configuration, with the settings of Akka.Persistence.Sql.</param>
    /// <param name="onDamage">Receives a clause if the rows end at damage in the tail.</param>
    /// <exception cref="SqliteException">The table cannot be read, or lacks a column that the journal writes.</exception>
    public static IEnumerable<StoredRow> Read(
        SqliteConnection connection, Config plugIn, string persistenceId, Action<string>? onDamage = null)
    {
        var config = ConfigOf(plugIn);
        var marker = TailMarker.Find(connection, config.TableConfig.EventJournalTable, persistenceId);
        foreach (var row in ReadTable(connection, config, persistenceId).Where(row => row.Number != marker?.FirstRow))
            yield return row;
        var tail = new TailScan(connection.DataSource, marker);
        foreach (var row in tail.Rows(marker?.FirstRow ?? 0))
            yield return new StoredRow(row.SequenceNumber, false, row.Identifier ?? 0, row.Manifest ?? "", row.Message);
        if (tail.Damage is not null)
            onDamage?.Invoke(tail.Damage);
    }

    private static IEnumerable<StoredRow> ReadTable(SqliteConnection connection, JournalConfig config, string persistenceId)
    {
        var table = config.TableConfig.EventJournalTable;
        if (!SqliteTables.Exists(connection, table.Name))
            yield break;
        var columns = table.ColumnNames;
        using var command = connection.CreateCommand();
        command.CommandText =
            $"""
            SELECT {columns.SequenceNumber}, {columns.Deleted}, coalesce({columns.Identifier}, 0), coalesce({columns.Manifest}, ''),
              coalesce({columns.Message}, x''), {columns.Ordering}, {columns.Created}
              {(config.PluginConfig.TagMode == TagMode.TagTable ? "" : $", {columns.Tags}")}
              {(table.UseWriterUuidColumn ? $", {columns.WriterUuid}" : "")}
            FROM [{table.Name}] WHERE {columns.PersistenceId} = $id ORDER BY {columns.SequenceNumber}
            """;
        command.Parameters.AddWithValue("$id", persistenceId);
        using var row = command.ExecuteReader();
        while (row.Read())
        {
            yield return new StoredRow(
                row.GetInt64(0), row.GetInt64(1) != 0, (int)row.GetInt64(2), row.GetString(3), row.GetFieldValue<byte[]>(4));
        }
    }

    /// <summary>A plug-in's settings, with the defaults of Akka.Persistence.Sql.</summary>
    public static JournalConfig ConfigOf(Config plugIn) =>
        new(plugIn.WithFallback(SqlPersistence.DefaultJournalConfiguration));
}
