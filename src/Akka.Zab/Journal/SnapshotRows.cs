using Akka.Configuration;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>
/// The rows of a snapshot store in a SQLite file, for whoever only reads them and has no actor system. They are read where
/// SQLite has them: nothing is copied.
/// </summary>
internal sealed class SnapshotRows
{
    private readonly SnapshotTable table;
    private readonly SqliteConnection connection;
    private readonly bool hasTable;

    /// <param name="plugIn">The section of the plug-in: settings of Akka.Persistence.Sql.</param>
    /// <param name="connection">An open connection to its file.</param>
    public SnapshotRows(Config plugIn, SqliteConnection connection)
    {
        table = new SnapshotTable(plugIn);
        this.connection = connection;
        hasTable = SqliteTables.Exists(connection, table.Settings.TableConfig.SnapshotTable.Name);
    }

    /// <summary>Looks for a row.</summary>
    /// <param name="persistenceId">The name that it is stored under.</param>
    /// <param name="criteria">Which; the latest of several.</param>
    /// <param name="take">Gets its bytes, which are gone when it returns, and its manifest.</param>
    /// <param name="serializer">The serializer that must have written the row; null for any.</param>
    /// <returns>Whether it is there.</returns>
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
