using Akka.Configuration;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>Reads snapshot rows from a SQLite file without an actor system, and without copying them.</summary>
internal sealed class SnapshotRows
{
    private readonly SnapshotTable table;
    private readonly SqliteConnection connection;
    private readonly bool hasTable;

    /// <param name="plugIn">The plug-in's configuration, with the settings of Akka.Persistence.Sql.</param>
    /// <param name="connection">An open connection to its file.</param>
    public SnapshotRows(Config plugIn, SqliteConnection connection)
    {
        table = new SnapshotTable(plugIn);
        this.connection = connection;
        hasTable = SqliteTables.Exists(connection, table.Settings.TableConfig.SnapshotTable.Name);
    }

    /// <summary>Looks for a row.</summary>
    /// <param name="persistenceId">The persistence id of the row.</param>
    /// <param name="criteria">Selects the row; the latest match is used.</param>
    /// <param name="take">Receives the row's bytes, which are valid only during the call, and its manifest.</param>
    /// <param name="serializer">The serializer that must have written the row; null for any.</param>
    /// <returns>True if the row exists.</returns>
    public bool Find(
        string persistenceId, SnapshotSelectionCriteria criteria, Action<ReadOnlySpan<byte>, string> take, int? serializer = null)
    {
        if (!hasTable)
            return false;
        using var command = connection.CreateCommand();
        command.CommandText = table.Load;
        SnapshotTable.Choose(command, persistenceId, criteria);
        using var row = command.ExecuteReader();
        if (!row.Read() || row.IsDBNull(4) || (serializer is not null && raw.sqlite3_column_int(row.Handle, 3) != serializer))
            return false;
        take(raw.sqlite3_column_blob(row.Handle, 2), row.GetString(4));
        return true;
    }
}
