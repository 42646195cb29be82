using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Npgsql;

namespace Akka.Zab.Hosting;

/// <summary>
/// A PostgreSQL database as an acknowledged write needs it: the server brings a transaction to its disk before it says
/// that the transaction is committed.
/// </summary>
internal static partial class PostgresDatabase
{
    private const int PatienceSeconds = 5;

    /// <summary>Verifies that the database can be used, and that what it commits is durable.</summary>
    /// <param name="store">The store. Messages name its setting, and never show the connection string.</param>
    /// <exception cref="ConfigurationException">
    /// It cannot be used, or an acknowledged write could be lost with it.
    /// </exception>
    public static void Verify(StoreSettings store) => Use(store, connection =>
    {
        // As they are for this user in this database: both may set them differently from the server.
        foreach (var setting in (ReadOnlySpan<string>)["fsync", "synchronous_commit"])
            if (connection.Query($"SHOW {setting}") is ["off"])
                throw Error(store, $"runs with {setting} = off: an acknowledged write could be lost.");
    });

    /// <summary>Returns a warning if a store has an unmodified plug-in that is a risk here; else null.</summary>
    /// <exception cref="ConfigurationException">The database cannot be used.</exception>
    public static string? FindUnmodifiedPlugIn(StoreSettings store, bool isJournal, Config config)
    {
        var key = $"{store.Key}.class";
        var isUnmodified = config.GetString(key)?.StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal) == true;
        if (!store.IsPostgres || !isUnmodified)
            return null;
        List<string> risks = isJournal ? ["does not retry, so a closed connection stops this server"] : [];
        Use(store, connection =>
        {
            if (connection.Query("SHOW synchronous_standby_names") is not [""])
            {
                risks.Add("stops waiting for PostgreSQL's synchronous standby after a timeout, so a failover can lose "
                    + "an acknowledged write");
            }
        });
        var text = string.Join(". It also ", risks);
        return risks.Count == 0 ? null : $"The plug-in of {key} {text}. Remove that setting.";
    }

    /// <summary>Refuses a standby as a transient error. One that lags would look as if it had lost rows.</summary>
    /// <exception cref="ConfigurationException">The database is a standby, or cannot be used.</exception>
    public static void RequirePrimary(StoreSettings store) => Use(store, static connection =>
    {
        if (!connection.IsPrimary())
            throw new IOException("it is a standby.");
    });

    /// <summary>Returns the other members that have rows in this server's journal table.</summary>
    /// <exception cref="ConfigurationException">The database cannot be used, or has no such table.</exception>
    public static int[] FindOtherMembers(ZabSettings settings, Config config)
    {
        var tables = TablesOf(settings.Journal, config);
        var query = $"SELECT true FROM {PostgresAppender.TableOf(tables)} "
            + $"WHERE {PostgresAppender.Quoted(tables.EventJournalTable.ColumnNames.PersistenceId)} = $1 LIMIT 1";
        int[] others = [.. settings.Members.Select(static member => member.Id).Except([settings.ServerId])];
        Use(settings.Journal, connection =>
            others = Array.FindAll(others, id => connection.Query(query, HistorySettings.NameOf(id)) is [true]));
        return others;
    }

    public static JournalTableConfig TablesOf(StoreSettings journal, Config config) => new JournalConfig(
        config.GetConfig(journal.Key).WithFallback(SqlPersistence.DefaultJournalConfiguration)).TableConfig;

    /// <summary>Opens a connection outside the pool, with short timeouts.</summary>
    public static NpgsqlConnection Open(StoreSettings store, string? applicationName = null)
    {
        var options = new NpgsqlConnectionStringBuilder(store.ConnectionString) { Pooling = false };
        options.Timeout = options.CommandTimeout = PatienceSeconds;
        options.ApplicationName = applicationName ?? options.ApplicationName;
        var connection = new NpgsqlConnection(options.ConnectionString);
        try
        {
            connection.Open();
        }
        catch (Exception e) when (e is not NpgsqlException && DatabaseLoss.IsOfClientCertificate(e))
        {
            throw new NpgsqlException($"check the files of its SSL Certificate and SSL Key. {e.Message}", e);
        }

        return connection;
    }

    /// <summary>Returns the values of the first row; none if there is no row.</summary>
    public static object[] Query(this NpgsqlConnection connection, string sql, params ReadOnlySpan<object> parameters)
    {
        using var command = new NpgsqlCommand(sql, connection);
        foreach (var parameter in parameters)
            command.Parameters.AddWithValue(parameter);
        using var rows = command.ExecuteReader();
        return rows.Read() ? [.. Enumerable.Range(0, rows.FieldCount).Select(rows.GetValue)] : [];
    }

    public static bool IsPrimary(this NpgsqlConnection connection) =>
        connection.Query("SELECT pg_is_in_recovery()") is [false];

    public static ConfigurationException Unusable(StoreSettings store, Exception cause) =>
        Error(store, $"cannot be used: {Reason(store, cause)}", cause);

    public static ConfigurationException Error(StoreSettings store, string rest, Exception? cause = null) =>
        store.Problem($"The PostgreSQL database of {store.Source} {rest}").ToException(cause);

    /// <summary>Runs queries on a new connection.</summary>
    /// <exception cref="ConfigurationException">The database cannot be used.</exception>
    public static void Use(StoreSettings store, Action<NpgsqlConnection> use)
    {
        try
        {
            using var connection = Open(store);
            use(connection);
        }
        catch (Exception e) when (e is NpgsqlException or ArgumentException || DatabaseLoss.IsTransient(e))
        {
            throw Unusable(store, e);
        }
    }

    /// <summary>The driver and the database quote the host, user or database, which may include a password.</summary>
    private static string Reason(StoreSettings store, Exception cause) =>
        MisplacedPassword().IsMatch(store.ConnectionString)
            ? "a password seems to be part of another value. Write KEY=VALUE;KEY=VALUE, with semicolons."
            : (cause as PostgresException)?.MessageText ?? cause.Message;

    [GeneratedRegex(@"=[^;]*(password|pwd|psw)\s*=|=[^;]*://[^;]*@", RegexOptions.IgnoreCase)]
    private static partial Regex MisplacedPassword();
}
