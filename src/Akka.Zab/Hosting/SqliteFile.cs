using Akka.Configuration;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Hosting;

/// <summary>
/// A SQLite file as an acknowledged write needs it: with a write-ahead log, which is a property of the file, and
/// written through to the disk at every commit, which is what the SQLite that is shipped does unless a connection says
/// otherwise.
/// </summary>
internal static class SqliteFile
{
    private const string Full = "2";

    /// <summary>Makes the file if it is not there, sets its write-ahead log, and verifies both.</summary>
    /// <param name="path">Where.</param>
    /// <returns>The connection string for it.</returns>
    /// <exception cref="ConfigurationException">
    /// It cannot be used, or an acknowledged write could be lost with it.
    /// </exception>
    public static string Prepare(string path)
    {
        var connectionString = ConnectionString(path);
        try
        {
            // Connections that an earlier member of this process has left are to the file that was here then.
            ConnectionPool.Close(connectionString);
            // SQLite gives the write-ahead log the mode of its database.
            OwnerOnly.CreateFile(path);
            using var connection = SqliteLibrary.CreateConnection(connectionString);
            connection.Open();
            Pragma(connection, "fullfsync = ON");
            var mode = Pragma(connection, "journal_mode = WAL");
            if (!string.Equals(mode, "wal", StringComparison.OrdinalIgnoreCase))
                throw new ConfigurationException(
                    $"SQLite cannot keep a write-ahead log for {path}: the journal mode stays {mode}. Use a folder on a local disk.");
            var synchronous = Pragma(connection, "synchronous");
            if (synchronous != Full)
                throw new ConfigurationException(
                    $"SQLite writes {path} with synchronous = {synchronous}, not FULL: " +
                    "an acknowledged write could be lost.");
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, e);
        }
        return connectionString;
    }

    /// <summary>
    /// Converts an exclusive <see cref="JournalTable"/> to a shared one, for a plug-in that cannot do that itself when
    /// a second persistence id writes.
    /// </summary>
    /// <param name="path">An existing file.</param>
    /// <param name="plugIn">The plug-in's configuration.</param>
    /// <exception cref="ConfigurationException">The file cannot be used; it is unchanged.</exception>
    public static void ShareJournal(string path, Config plugIn)
    {
        try
        {
            using var connection = SqliteLibrary.CreateConnection($"{ConnectionString(path)};Pooling=False");
            connection.Open();
            Pragma(connection, "fullfsync = ON");
            if (JournalTable.Of(connection, plugIn) is var table && table.IsExclusive())
                SqliteTables.Run(connection, table.Conversion());
        }
        catch (SqliteException e)
        {
            throw Unusable(path, e);
        }
    }

    /// <summary>Moves the rows of a journal's tail, if it has one, into the table.</summary>
    /// <param name="path">The file.</param>
    /// <param name="plugIn">The plug-in's configuration.</param>
    /// <param name="owner">The member's persistence id.</param>
    /// <param name="dropsDamage">True to discard the rows from the first damaged one on.</param>
    /// <exception cref="ConfigurationException">The files cannot be used; no row is lost.</exception>
    public static void EmptyTail(string path, Config plugIn, string owner, bool dropsDamage = false)
    {
        var config = JournalRows.ConfigOf(ConfigurationFactory.ParseString(
            $"""
            connection-string = {MemberDatabases.Quoted(ConnectionString(path))}
            auto-initialize = off, tag-write-mode = Csv, delete-compatibility-mode = off
            """).WithFallback(plugIn));
        try
        {
            using (var database = ReadOnlyDatabase.Open(path))
            {
                if (database is null || (TailFile.List(path).Count == 0
                    && TailMarker.Find(database.Connection, config.TableConfig.EventJournalTable, owner) is null))
                {
                    return;
                }
            }

            using var table = new JournalFile(config, isExclusive: false);
            using var tail = new JournalTail(table, owner, dropsDamage);
            tail.Empty(static () => true);
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException
            or InvalidDataException or LostRowsException)
        {
            throw Unusable(path, e);
        }
    }

    /// <summary>Creates a file that the settings name with mode 0600, if possible. Otherwise its plug-in reports why not.</summary>
    public static void TryCreate(string path)
    {
        try
        {
            OwnerOnly.CreateFile(path);
            // An overlay file system copies a file when it is first opened for writing, which changes its identity.
            // That must precede MissingFiles. Only SQLite can close the file without releasing this process's locks.
            using var connection = SqliteLibrary.CreateConnection($"{ConnectionString(path)};Pooling=False");
            connection.Open();
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            // The plug-in fails in the same way.
        }
    }

    /// <summary>The connection string for a file.</summary>
    public static string ConnectionString(string path) => new SqliteConnectionStringBuilder { DataSource = path }.ToString();

    /// <summary>The error for a file that SQLite cannot open.</summary>
    public static ConfigurationException Unusable(string path, Exception cause) =>
        new($"The file {path} cannot be used as a SQLite database: {cause.Message}", cause);

    private static string Pragma(SqliteConnection connection, string pragma)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"PRAGMA {pragma};";
        return command.ExecuteScalar()?.ToString() ?? "";
    }
}
