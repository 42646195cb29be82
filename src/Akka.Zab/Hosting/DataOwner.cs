using System.Globalization;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Hosting;

/// <summary>
/// Whose data a database file holds. Every row names its server, so a file needs no mark beside them, and one that an
/// earlier version wrote has it, too.
/// </summary>
internal static class DataOwner
{
    private const string Prefix = HistorySettings.Prefix;

    // The settings may give the tables other names.
    private const string PersistenceTables =
        "SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table' AND c.name = 'persistence_id'";

    /// <summary>The name under which a server's rows are stored.</summary>
    public static string PersistenceId(int server) => HistorySettings.NameOf(server);

    /// <summary>Refuses a file that has rows of another server, and none of this one.</summary>
    /// <param name="path">The file; it is there.</param>
    /// <param name="serverId">This server.</param>
    /// <exception cref="ConfigurationException">It is another server's, or cannot be read.</exception>
    public static void Verify(string path, int serverId)
    {
        try
        {
            using var connection = new SqliteConnection(SqliteFile.ConnectionString(path));
            connection.Open();
            Verify(connection, serverId);
        }
        catch (SqliteException e)
        {
            // The first read of a new file needs room for the index of its write-ahead log.
            throw SqliteFile.Unusable(path, e);
        }
    }

    /// <summary>The same for an open file; returns true if it has rows of this server.</summary>
    /// <exception cref="ConfigurationException">It is another server's.</exception>
    public static bool Verify(SqliteConnection connection, int serverId)
    {
        var own = PersistenceId(serverId);
        int? owner = null;
        foreach (var table in Ask(connection, PersistenceTables))
        {
            // The names of snapshots go on with a hyphen; the character after that is a dot.
            var rows = $"SELECT persistence_id FROM [{table}]";
            if (Ask(connection, $"{rows} WHERE persistence_id >= '{own}' AND persistence_id < '{own}.' LIMIT 1").Count > 0)
                return true;
            foreach (var other in Ask(connection, $"{rows} LIMIT 1"))
                owner ??= ServerOf(other);
        }

        return owner is null ? false : throw new ConfigurationException(
            $"The file {connection.DataSource} holds the data of server {owner}, but akka.zab.server-id is {serverId}.");
    }

    /// <summary>True if a file has tables or rows that are not this server's. A missing or unreadable file shows none.</summary>
    public static bool IsShared(string path, int serverId)
    {
        try
        {
            using var database = ReadOnlyDatabase.Open(path);
            if (database?.Connection is not { } connection)
                return false;
            var own = PersistenceId(serverId);
            var tables = Ask(connection, PersistenceTables);
            return Ask(connection, "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'").Count > tables.Count
                || tables.Any(table => Ask(
                    connection, $"SELECT 'x' FROM [{table}] WHERE persistence_id < '{own}' OR persistence_id >= '{own}.' LIMIT 1").Count > 0);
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

    private static List<string> Ask(SqliteConnection connection, string question)
    {
        using var command = connection.CreateCommand();
        command.CommandText = question;
        using var rows = command.ExecuteReader();
        var answers = new List<string>();
        while (rows.Read())
            answers.Add(rows.GetString(0));
        return answers;
    }
}
