using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>The SQL statements for the snapshot table of Akka.Persistence.Sql in a SQLite file.</summary>
internal sealed class SnapshotTable
{
    /// <param name="plugIn">The plug-in's configuration, with the settings of Akka.Persistence.Sql.</param>
    public SnapshotTable(Config plugIn)
    {
        Settings = new SnapshotConfig(plugIn.WithFallback(SqlPersistence.DefaultSnapshotConfiguration));
        var table = Settings.TableConfig.SnapshotTable;
        var columns = table.ColumnNames;
        var chosen =
            $"""
            {columns.PersistenceId} = $id AND {columns.SequenceNumber} BETWEEN $from AND $to
              AND {columns.Created} BETWEEN $since AND $until
            """;
        Save =
            $"""
            INSERT OR REPLACE INTO [{table.Name}] ({columns.PersistenceId}, {columns.SequenceNumber}, {columns.Created},
              {columns.Snapshot}, {columns.Manifest}, {columns.SerializerId})
            VALUES ($id, $number, $created, $snapshot, $manifest, $serializer)
            """;
        Load =
            $"""
            SELECT {columns.SequenceNumber}, {columns.Created}, {columns.Snapshot}, {columns.SerializerId}, {columns.Manifest}
            FROM [{table.Name}] WHERE {chosen} ORDER BY {columns.SequenceNumber} DESC LIMIT 1
            """;
        Delete = $"DELETE FROM [{table.Name}] WHERE {chosen}";
    }

    public SnapshotConfig Settings { get; }

    /// <summary>Stores a snapshot.</summary>
    public string Save { get; }

    /// <summary>Selects the latest matching snapshot: its sequence number, timestamp, bytes, serializer and manifest.</summary>
    public string Load { get; }

    /// <summary>Deletes the matching snapshots.</summary>
    public string Delete { get; }

    /// <summary>Binds the selection criteria of <see cref="Load"/> or <see cref="Delete"/>.</summary>
    public static void Choose(SqliteCommand command, string persistenceId, SnapshotSelectionCriteria criteria)
    {
        command.Parameters.AddWithValue("$id", persistenceId);
        command.Parameters.AddWithValue("$from", criteria.MinSequenceNr);
        command.Parameters.AddWithValue("$to", criteria.MaxSequenceNr);
        command.Parameters.AddWithValue("$since", criteria.MinTimestamp?.Ticks ?? 0);
        command.Parameters.AddWithValue("$until", criteria.MaxTimeStamp.Ticks);
    }
}
