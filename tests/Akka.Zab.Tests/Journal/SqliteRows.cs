using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

/// <summary>What is in a SQLite file.</summary>
internal static class SqliteRows
{
    /// <summary>Every row of a query, its columns with a comma between them.</summary>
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
