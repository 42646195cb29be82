using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>
/// An Akka.Persistence snapshot store that writes the table of Akka.Persistence.Sql in a SQLite file. It starts faster than that
/// plug-in, whose query mapper must compile first. All operations are idempotent, and are retried after transient errors.
/// </summary>
internal sealed class SqliteSnapshots : SnapshotStore
{
    // The journal's fsync waits behind a checkpoint, which by default writes 1,000 pages at once.
    private const string SmallCheckpoints = "PRAGMA wal_autocheckpoint = 128";

    private readonly SnapshotTable table;
    private readonly Akka.Serialization.Serialization serialization = Context.System.Serialization;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly CancellationTokenSource stopped = new();
    private bool hasTable;

    /// <param name="config">The plug-in's configuration, with the settings of Akka.Persistence.Sql.</param>
    public SqliteSnapshots(Config config) => table = new SnapshotTable(config);

    private DatabaseRetry Retry => new(log, stopped.Token);

    protected override void PostStop()
    {
        stopped.Cancel();
        ConnectionPool.Close(table.Settings.ConnectionString);
        base.PostStop();
    }

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation) =>
        WithFileAsync(table.Load, command =>
        {
            SnapshotTable.Choose(command, persistenceId, criteria);
            using var row = command.ExecuteReader();
            return row.Read() ? Read(persistenceId, row) : null;
        });

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellation) =>
        WithFileAsync(table.Save, command =>
        {
            var serializer = serialization.FindSerializerFor(snapshot, table.Settings.DefaultSerializer);
            command.Parameters.AddWithValue("$id", metadata.PersistenceId);
            command.Parameters.AddWithValue("$number", metadata.SequenceNr);
            command.Parameters.AddWithValue("$created", metadata.Timestamp.Ticks);
            command.Parameters.AddWithValue("$snapshot", serializer.ToBinary(snapshot));
            command.Parameters.AddWithValue("$manifest", Akka.Serialization.Serialization.ManifestFor(serializer, snapshot));
            command.Parameters.AddWithValue("$serializer", serializer.Identifier);
            return command.ExecuteNonQuery();
        });

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellation) =>
        DeleteAsync(
            metadata.PersistenceId,
            new SnapshotSelectionCriteria(metadata.SequenceNr, DateTime.MaxValue, metadata.SequenceNr, DateTime.MinValue),
            cancellation);

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation) =>
        WithFileAsync(table.Delete, command =>
        {
            SnapshotTable.Choose(command, persistenceId, criteria);
            return command.ExecuteNonQuery();
        });

    private SelectedSnapshot Read(string persistenceId, SqliteDataReader row)
    {
        var metadata = new SnapshotMetadata(persistenceId, row.GetInt64(0), new DateTime(row.GetInt64(1), DateTimeKind.Utc));
        return new SelectedSnapshot(
            metadata, serialization.Deserialize(row.GetFieldValue<byte[]>(2), row.GetInt32(3), row.GetString(4)));
    }

    private Task<T> WithFileAsync<T>(string sql, Func<SqliteCommand, T> use) => Retry.RunAsync(
        () =>
        {
            using var connection = new SqliteConnection(table.Settings.ConnectionString);
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = $"{SqliteTables.Durability}; {SmallCheckpoints}";
            command.ExecuteNonQuery();
            if (table.Settings.AutoInitialize && !hasTable)
                SqliteTables.MakeSnapshots(connection, table.Settings.TableConfig.SnapshotTable);
            hasTable = true;
            command.CommandText = sql;
            return Task.FromResult(use(command));
        });
}
