using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using Npgsql;

namespace Akka.Zab.Hosting;

/// <summary>
/// Keeps a second process away from a server's journal in PostgreSQL, with an advisory lock on a connection of its own.
/// The lock ends with that connection, so it needs no table and nothing in the data folder.
/// </summary>
internal sealed class JournalLock : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly ZabSettings settings;
    private readonly JournalTableConfig tables;
    private readonly TimeSpan heartbeat;
    private readonly string applicationName;
    private readonly ManualResetEventSlim disposed = new(initialState: false, spinCount: 0);
    private readonly TaskCompletionSource<string> lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NpgsqlConnection? connection;
    private long confirmedAt;

    private JournalLock(ZabSettings settings, Config config, TimeSpan heartbeat)
    {
        (this.settings, this.heartbeat) = (settings, heartbeat);
        tables = PostgresDatabase.TablesOf(settings.Journal, config);
        // PostgreSQL shortens this name, and replaces all but ASCII in it.
        applicationName = $"{settings.History.PersistenceId} of {Hash(settings.Name):x16}";
    }

    /// <summary>Completes with the reason if another process has taken the lock while this one was absent.</summary>
    public Task<string> Lost => lost.Task;

    /// <summary>False once the database has not confirmed the lock for three heartbeats. Thread-safe.</summary>
    public bool IsCertain => Stopwatch.GetElapsedTime(Volatile.Read(ref confirmedAt)) < heartbeat * 3;

    /// <summary>The silence after which a holder with the same ensemble name counts as a failed machine.</summary>
    private TimeSpan SilenceLimit => heartbeat * 15;

    /// <summary>Takes the lock; returns null for other databases.</summary>
    /// <param name="settings">The server's settings.</param>
    /// <param name="config">The configuration of its actor system, with the defaults.</param>
    /// <param name="heartbeat">The interval of the holder's queries; null for a second.</param>
    /// <exception cref="ConfigurationException">Another process has the lock, or the database has failed.</exception>
    public static JournalLock? Acquire(ZabSettings settings, Config config, TimeSpan? heartbeat = null)
    {
        var applies = settings.Journal.IsPostgres && DatabaseFiles.IsSql(settings.Journal, config);
        return applies ? new JournalLock(settings, config, heartbeat ?? TimeSpan.FromSeconds(1)).Start() : null;
    }

    /// <summary>Releases the lock in the background. A successor waits for that.</summary>
    public void Dispose() => disposed.Set();

    private JournalLock Start()
    {
        try
        {
            if (ConnectAndLock() is { } refusal)
                throw new ConfigurationException(refusal);
        }
        catch (Exception e) when (e is NpgsqlException or ConfigurationException)
        {
            connection?.Dispose();
            throw e as ConfigurationException ?? PostgresDatabase.Unusable(settings.Journal, e);
        }

        confirmedAt = Stopwatch.GetTimestamp();
        // A busy thread pool must not make the holder look silent.
        new Thread(Keep) { IsBackground = true, Name = "zab-journal-lock" }.Start();
        return this;
    }

    private static long Hash(string text) =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) & long.MaxValue;

    private void Keep()
    {
        // Quick reconnects win the lock against a second server that also waits for the database.
        for (var isHeld = true; !Lost.IsCompleted && !disposed.Wait(isHeld ? heartbeat : heartbeat / 4);)
        {
            try
            {
                if (!isHeld && ConnectAndLock() is { } refusal)
                    lost.SetResult(refusal);
                // A lock on a standby excludes nobody from the primary.
                var askedAt = Stopwatch.GetTimestamp();
                isHeld = !Lost.IsCompleted && connection!.IsPrimary();
                if (isHeld)
                    Volatile.Write(ref confirmedAt, askedAt);
            }
            catch (Exception)
            {
                // The journal reports an outage when it writes.
                isHeld = false;
            }
        }

        connection?.Dispose();
    }

    /// <summary>Returns null once it has the lock, or else the description of its holder.</summary>
    private string? ConnectAndLock()
    {
        connection?.Dispose();
        connection = PostgresDatabase.Open(settings.Journal, applicationName);
        var session = connection.Query("SELECT pg_backend_pid(), current_schema()::text");
        var id = settings.History.PersistenceId;
        var key = Hash($"{tables.SchemaName ?? session[1]}.{tables.EventJournalTable.Name}.{id}");
        // A pooler such as PgBouncer announces another process id. Only a transaction keeps its connection there.
        var isPooled = !session[0].Equals(connection.ProcessID);
        connection.Query(isPooled
            ? "BEGIN ISOLATION LEVEL READ COMMITTED"
            : "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3");
        var waiting = Stopwatch.StartNew();
        while (connection.Query($"SELECT pg_try_advisory_{(isPooled ? "xact_" : "")}lock($1)", key) is [false])
        {
            if (FindHolder(key) is [int process, string name, double silentSeconds])
            {
                var (silence, isSameServer) = (TimeSpan.FromSeconds(silentSeconds), name == applicationName);
                if (isSameServer && silence >= SilenceLimit)
                {
                    connection.Query("SELECT pg_terminate_backend($1)", process);
                }
                else if (waiting.Elapsed - (isSameServer ? silence : TimeSpan.Zero) > heartbeat * 2)
                {
                    return $"The journal '{id}' in the database of {settings.Journal.Key}.connection-string is in use "
                        + $"by another server{(isSameServer ? "" : " with a different akka.zab.name")} (PostgreSQL "
                        + $"process {process}). Stop that server, or give each ensemble its own database.";
                }
            }

            if (disposed.Wait(RetryInterval))
                break;
        }

        return null;
    }

    // The activity of another database user is hidden, and counts as current.
    private object[] FindHolder(long key)
    {
        connection!.Query("SELECT pg_stat_clear_snapshot()::text");
        return connection!.Query(
            """
            SELECT pid, application_name, coalesce(extract(epoch FROM clock_timestamp() - state_change), 0)::float8
            FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE locktype = 'advisory' AND granted AND datname = current_database()
              AND ((classid::bigint << 32) | objid::bigint) = $1
            """,
            key);
    }
}
