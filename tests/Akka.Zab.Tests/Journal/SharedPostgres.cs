using Npgsql;

namespace Akka.Zab.Tests.Journal;

/// <summary>One PostgreSQL server for the tests of a class, which starts on first use.</summary>
public sealed class SharedPostgres : IDisposable
{
    private readonly Lazy<PostgresServer> server = new(PostgresServer.Start);
    private PgBouncer? pooler;
    private int databases;

    public PostgresServer Server => server.Value;

    public PgBouncer Pooler => pooler ??= new PgBouncer(Server);

    /// <summary>Runs SQL, and returns each row with commas between its values.</summary>
    public static IReadOnlyList<string> Rows(string connectionString, string sql)
    {
        using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        using var reader = command.ExecuteReader();
        List<string> rows = [];
        while (reader.Read())
            rows.Add(string.Join(',', Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        return rows;
    }

    /// <summary>Returns the connection string of a new database, with Npgsql's default pooling.</summary>
    public string CreateDatabase()
    {
        Rows(Server.ConnectionString("postgres"), $"CREATE DATABASE test{++databases}");
        return $"{Server.ConnectionString($"test{databases}")};Pooling=true";
    }

    public void Dispose()
    {
        pooler?.Dispose();
        if (server.IsValueCreated) server.Value.Dispose();
    }
}
