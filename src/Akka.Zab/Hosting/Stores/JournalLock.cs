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
/// The lock ends with that connection, so it needs no table and nothing in the data folder. Behind a pooler it ends
/// with a transaction, which the holder renews at each heartbeat so that the pooler can pause.
/// </summary>
internal sealed class JournalLock : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly ZabSettings settings;
    private readonly JournalTableConfig tables;
    private readonly TimeSpan heartbeat;
    private readonly TimeProvider clock;
    private readonly string applicationName;
    private readonly ManualResetEventSlim disposed = new(initialState: false, spinCount: 0);
    private readonly TaskCompletionSource<string> lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NpgsqlConnection? connection;
    private long key;
    private bool isPooled;
    private long confirmedAt;

    private JournalLock(ZabSettings settings, Config config, TimeSpan heartbeat, TimeProvider clock)
    {
        (this.settings, this.heartbeat, this.clock) = (settings, heartbeat, clock);
        tables = PostgresDatabase.TablesOf(settings.Journal, config);
        // PostgreSQL shortens this name, and replaces all but ASCII in it.
        applicationName = $"{settings.History.PersistenceId} of {Hash(settings.Name):x16}";
    }

    /// <summary>Completes with the reason if another process has taken the lock while this one was absent.</summary>
    public Task<string> Lost => lost.Task;

    /// <summary>False once the database has not confirmed the lock for three heartbeats. Thread-safe.</summary>
    public bool IsCertain => clock.GetElapsedTime(Volatile.Read(ref confirmedAt)) < heartbeat * 3;

    /// <summary>The silence after which a holder with the same ensemble name counts as a failed machine.</summary>
    private TimeSpan SilenceLimit => heartbeat * 15;

    /// <summary>Takes the lock; returns null for other databases.</summary>
    /// <param name="settings">The server's settings.</param>
    /// <param name="config">The configuration of its actor system, with the defaults.</param>
    /// <param name="heartbeat">The interval of the holder's queries; null for a second.</param>
    /// <param name="clock">Measures the age of a confirmation; null for the system's clock.</param>
    /// <exception cref="ConfigurationException">Another process has the lock, or the database has failed.</exception>
    public static JournalLock? Acquire(
        ZabSettings settings, Config config, TimeSpan? heartbeat = null, TimeProvider? clock = null)
    {
        if (!settings.Journal.IsPostgres || !DatabaseFiles.IsSql(settings.Journal, config))
            return null;
        heartbeat ??= TimeSpan.FromSeconds(1);
        return new JournalLock(settings, config, heartbeat.Value, clock ?? TimeProvider.System).Start();
    }

    /// <summary>Releases the lock in the background. A successor waits for that.</summary>
    public void Dispose() => disposed.Set();

    private JournalLock Start()
    {
        try
        {
            if (ConnectAndLock(isStart: true) is { } refusal)
                throw settings.Journal.Problem(refusal).ToException();
        }
        catch (Exception e) when (e is NpgsqlException or ConfigurationException)
        {
            connection?.Dispose();
            throw e as ConfigurationException ?? PostgresDatabase.Unusable(settings.Journal, e);
        }

        confirmedAt = clock.GetTimestamp();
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
                if (isHeld && isPooled)
                {
                    connection!.Query("COMMIT");
                    isHeld = IsCertain && TryLock();
                }

                if (!isHeld && ConnectAndLock(isStart: false) is { } refusal)
                    lost.SetResult(refusal);
                // A lock on a standby excludes nobody from the primary.
                var askedAt = clock.GetTimestamp();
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
    private string? ConnectAndLock(bool isStart)
    {
        connection?.Dispose();
        connection = PostgresDatabase.Open(settings.Journal, applicationName);
        var session = connection.Query("SELECT pg_backend_pid(), current_schema()::text");
        var id = settings.History.PersistenceId;
        key = Hash($"{tables.SchemaName ?? session[1]}.{tables.EventJournalTable.Name}.{id}");
        // A pooler such as PgBouncer announces another process id. Only a transaction keeps its connection there.
        isPooled = !session[0].Equals(connection.ProcessID);
        if (!isPooled)
        {
            connection.Query(
                "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3");
        }

        // A lock that is free only once may be between two transactions. After a pause, its holder needs longer.
        var requiredChecks = isStart && isPooled ? 10 : 2;
        var waiting = Stopwatch.StartNew();
        for (var freeChecks = 0; ;)
        {
            if (FindHolder() is [int process, string name, double silentSeconds])
            {
                freeChecks = 0;
                var (silence, isSameServer) = (TimeSpan.FromSeconds(silentSeconds), name == applicationName);
                if (isSameServer && silence >= SilenceLimit)
                {
                    connection.Query("SELECT pg_terminate_backend($1)", process);
                }
                else if (waiting.Elapsed - (isSameServer ? silence : TimeSpan.Zero) > heartbeat * 2)
                {
                    return $"The journal '{id}' in the database of {settings.Journal.Source} is in use "
                        + $"by another server{(isSameServer ? "" : " with a different akka.zab.name")} (PostgreSQL "
                        + $"process {process}). Stop that server, or give each ensemble its own database.";
                }
            }
            else if (++freeChecks >= requiredChecks && TryLock())
            {
                return null;
            }

            if (disposed.Wait(RetryInterval))
                return null;
        }
    }

    private bool TryLock()
    {
        if (!isPooled)
            return connection!.Query("SELECT pg_try_advisory_lock($1)", key) is [true];
        // PostgreSQL ends the transaction of a frozen or cut-off holder, but not while that holder is certain.
        var limit = connection!.PostgreSqlVersion >= new Version(9, 6)
            ? $"SET LOCAL idle_in_transaction_session_timeout = {(long)(heartbeat * 5).TotalMilliseconds};"
            : "";
        var begin = $"BEGIN ISOLATION LEVEL READ COMMITTED; {limit} SELECT pg_try_advisory_xact_lock({key})";
        if (connection.Query(begin) is [true])
            return true;
        connection.Query("COMMIT");
        return false;
    }

    // The activity of another database user is hidden, and counts as current.
    private object[] FindHolder() =>
        connection!.Query(
            """
            SELECT pid, application_name, coalesce(extract(epoch FROM clock_timestamp() - state_change), 0)::float8
            FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE locktype = 'advisory' AND granted AND datname = current_database()
              AND ((classid::bigint << 32) | objid::bigint) = $1
            """,
            key);
}
