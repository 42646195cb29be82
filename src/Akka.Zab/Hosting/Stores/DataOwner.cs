using System.Globalization;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Hosting;

/// <summary>
/// Finds out which server's data a database file holds. Every row's persistence id has the server id, so this needs no marker file,
/// and works for the files of all releases.
/// </summary>
internal static class DataOwner
{
    private const string Prefix = HistorySettings.Prefix;

    // The settings may give the tables other names.
    private const string PersistenceTables =
        "SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table' AND c.name = 'persistence_id'";

    /// <summary>The persistence id of a server's journal.</summary>
    public static string PersistenceId(int server) => HistorySettings.NameOf(server);

    /// <summary>Refuses a file that has rows of another server, and none of this one.</summary>
    /// <param name="path">An existing file.</param>
    /// <param name="serverId">This server.</param>
    /// <exception cref="ConfigurationException">The file belongs to another server, or cannot be read.</exception>
    public static void Verify(string path, int serverId)
    {
        try
        {
            using var connection = SqliteLibrary.CreateConnection(SqliteFile.ConnectionString(path));
            connection.Open();
            Verify(connection, serverId);
        }
        catch (SqliteException e)
        {
            // The first read of a new file needs room for the index of its write-ahead log.
            throw SqliteFile.Unusable(path, e);
        }
    }

    /// <summary>Verifies an open file in the same way; returns true if it has rows of this server.</summary>
    /// <exception cref="ConfigurationException">The file belongs to another server.</exception>
    public static bool Verify(SqliteConnection connection, int serverId)
    {
        var own = PersistenceId(serverId);
        int? owner = null;
        foreach (var table in Query(connection, PersistenceTables))
        {
            // Snapshot ids continue with '-', and '.' is the next character in sort order.
            var rows = $"SELECT persistence_id FROM [{table}]";
            if (Query(connection, $"{rows} WHERE persistence_id >= '{own}' AND persistence_id < '{own}.' LIMIT 1").Count > 0)
                return true;
            foreach (var other in Query(connection, $"{rows} LIMIT 1"))
                owner ??= ServerOf(other);
        }

        return owner is null ? false : throw new SettingProblem(
            $"The file {connection.DataSource} holds the data of server {owner}, but akka.zab.server-id is {serverId}. "
            + "Correct that setting, or move the data folder away if this server is to start without data.",
            "akka.zab.server-id").ToException();
    }

    /// <summary>The server whose rows an open file holds; null if it has none.</summary>
    public static int? Find(SqliteConnection connection) => Query(connection, PersistenceTables)
        .SelectMany(table => Query(connection, $"SELECT persistence_id FROM [{table}] LIMIT 1"))
        .Select(ServerOf).FirstOrDefault(static server => server is not null);

    /// <summary>True if a file has tables or rows that are not this server's. A missing or unreadable file shows none.</summary>
    public static bool IsShared(string path, int serverId)
    {
        try
        {
            using var database = ReadOnlyDatabase.Open(path);
            if (database?.Connection is not { } connection)
                return false;
            var own = PersistenceId(serverId);
            var tables = Query(connection, PersistenceTables);
            return Query(connection, "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'").Count > tables.Count
                || tables.Any(table => Query(
                    connection,
                    $"SELECT 'x' FROM [{table}] WHERE persistence_id < '{own}' OR persistence_id >= '{own}.' LIMIT 1")
                    .Count
                    > 0);
        }
        catch (SqliteException e)
        {
            return !ReadOnlyDatabase.MeansDamage(e);
        }
    }

    private static int? ServerOf(string persistenceId)
    {
        if (!persistenceId.StartsWith(Prefix, StringComparison.Ordinal))
            return null;
        var digits = persistenceId[Prefix.Length..].Split('-')[0];
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var server) ? server : null;
    }

    private static List<string> Query(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var rows = command.ExecuteReader();
        var values = new List<string>();
        while (rows.Read())
            values.Add(rows.GetString(0));
        return values;
    }
}
