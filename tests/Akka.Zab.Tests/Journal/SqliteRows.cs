using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

/// <summary>Queries a SQLite file.</summary>
internal static class SqliteRows
{
    /// <summary>Returns each row of a query as comma-separated text.</summary>
    public static IReadOnlyList<string> Of(string connectionString, string sql)
    {
        using var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read())
            rows.Add(string.Join(",", Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        return rows;
    }
}
