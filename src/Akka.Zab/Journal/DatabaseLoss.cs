using System.Data.Common;
using System.Net.Sockets;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Zab.Journal;

/// <summary>
/// Classifies database errors, and retries the transient ones: an outage, a full disk, a busy file. All others are fatal.
/// </summary>
internal static class DatabaseLoss
{
    /// <summary>The interval between retries.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>True if the same operation may succeed later.</summary>
    public static bool IsTransient(Exception? e) => e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsTransient),
        PostgresException answer => answer.IsTransient || IsTransientState(answer.SqlState),
        SqliteException file => IsTransientCode(file),
        DbException { IsTransient: true } or IOException or SocketException or TimeoutException => true,
        _ => IsTransient(e.InnerException),
    };

    /// <summary>True if the error is a unique key violation.</summary>
    public static bool IsDuplicate(Exception? e) => e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsDuplicate),
        DbException { SqlState: PostgresErrorCodes.UniqueViolation } => true,
        _ => IsDuplicate(e.InnerException),
    };

    /// <summary>Runs an idempotent operation, and retries it while the error is transient.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> action, ILoggingAdapter log, CancellationToken cancellation)
    {
        for (var isLogged = false; ; isLogged = true)
        {
            try
            {
                var result = await action().ConfigureAwait(false);
                if (isLogged) log.Info("The database is available again.");
                return result;
            }
            catch (Exception e) when (IsTransient(e) && !cancellation.IsCancellationRequested)
            {
                await WaitAsync(e, log, isLogged, cancellation).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc cref="RetryAsync{T}"/>
    public static Task RetryAsync(Func<Task> action, ILoggingAdapter log, CancellationToken cancellation) =>
        RetryAsync(
            async () =>
            {
                await action().ConfigureAwait(false);
                return true;
            },
            log, cancellation);

    /// <summary>
    /// Logs the first failure, and waits before later retries. The first retry is immediate, because often only a pooled connection
    /// was closed.
    /// </summary>
    public static Task WaitAsync(Exception e, ILoggingAdapter log, bool isLogged, CancellationToken cancellation)
    {
        if (isLogged)
            return Task.Delay(Pause, cancellation);
        log.Warning("The database is unavailable: {0}. Retrying now, and then every second.", Reason(e));
        return Task.CompletedTask;
    }

    // The innermost exception is the most specific; in an aggregate, the last one is the root cause.
    private static string Reason(Exception e)
    {
        while ((e is AggregateException several ? several.InnerExceptions[^1] : e.InnerException) is { } inner)
            e = inner;
        return e is PostgresException answer ? answer.MessageText : e.Message.TrimEnd('.');
    }

    // The disk is full, or another connection is writing. SQLite has rolled the transaction back.
    private static bool IsTransientCode(SqliteException e) =>
        e.SqliteErrorCode is SQLitePCL.raw.SQLITE_FULL or SQLitePCL.raw.SQLITE_BUSY
        || e.SqliteExtendedErrorCode == SQLitePCL.raw.SQLITE_IOERR_SHMSIZE;

    // SQLSTATE classes: connection errors, insufficient resources, shutdown or startup, and a standby that is not promoted yet.
    private static bool IsTransientState(string state) =>
        state.StartsWith("08", StringComparison.Ordinal) || state.StartsWith("53", StringComparison.Ordinal)
        || state.StartsWith("57P", StringComparison.Ordinal) || state == PostgresErrorCodes.ReadOnlySqlTransaction;
}
