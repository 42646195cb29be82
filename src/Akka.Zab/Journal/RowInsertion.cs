using Akka.Persistence.Sql.Journal.Types;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>
/// The statement that inserts a journal row. It is on the path of every write, so it binds parameters by position through SQLite's
/// own API; the provider would look each one up by name.
/// </summary>
internal sealed class RowInsertion : IDisposable
{
    private readonly sqlite3 connection;
    private readonly sqlite3_stmt statement;
    private readonly bool hasWriter;

    /// <param name="connection">An open connection.</param>
    /// <param name="sql">
    /// An INSERT with the parameters ?1 to ?7: created, persistence id, sequence number, message, tags, manifest, serializer;
    /// and ?8, the writer. It inserts a null as the persistence id if the preceding row is missing.
    /// </param>
    /// <param name="hasWriter">Whether there is ?8.</param>
    /// <exception cref="SqliteException">The statement is invalid.</exception>
    public RowInsertion(SqliteConnection connection, string sql, bool hasWriter)
    {
        this.connection = connection.Handle!;
        this.hasWriter = hasWriter;
        Check(raw.sqlite3_prepare_v2(this.connection, sql, out statement));
    }

    /// <exception cref="SqliteException">The row was not inserted.</exception>
    public void Add(JournalRow row)
    {
        try
        {
            Check(raw.sqlite3_bind_int64(statement, 1, row.Timestamp));
            Check(raw.sqlite3_bind_text(statement, 2, row.PersistenceId));
            Check(raw.sqlite3_bind_int64(statement, 3, row.SequenceNumber));
            Check(raw.sqlite3_bind_blob(statement, 4, row.Message));
            Check(raw.sqlite3_bind_text(statement, 5, row.Tags ?? ""));
            Check(raw.sqlite3_bind_text(statement, 6, row.Manifest));
            Check(row.Identifier is { } serializer
                ? raw.sqlite3_bind_int(statement, 7, serializer)
                : raw.sqlite3_bind_null(statement, 7));
            if (hasWriter)
                Check(raw.sqlite3_bind_text(statement, 8, row.WriterUuid));
            Check(raw.sqlite3_step(statement));
        }
        catch (SqliteException e) when (e.SqliteExtendedErrorCode == raw.SQLITE_CONSTRAINT_NOTNULL)
        {
            throw new LostRowsException(row.PersistenceId, row.SequenceNumber - 1);
        }
        finally
        {
            _ = raw.sqlite3_reset(statement);
        }
    }

    public void Dispose() => statement.Dispose();

    private void Check(int result)
    {
        if (result is not (raw.SQLITE_OK or raw.SQLITE_DONE))
            SqliteException.ThrowExceptionForRC(result, connection);
    }
}
