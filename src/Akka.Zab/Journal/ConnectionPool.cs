using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>The pool of SQLite connections, which keeps files open for the life of the process.</summary>
internal static class ConnectionPool
{
    /// <summary>Closes the idle connections that were opened with a connection string. The last one checkpoints the file.</summary>
    public static void Close(string connectionString)
    {
        using var connection = SqliteLibrary.CreateConnection(connectionString);
        SqliteConnection.ClearPool(connection);
    }
}
