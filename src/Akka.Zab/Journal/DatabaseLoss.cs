using System.Data.Common;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Zab.Journal;

/// <summary>Classifies database errors.</summary>
internal static class DatabaseLoss
{
    /// <summary>The interval between retries.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>True for an outage, a full disk or a busy file. A start waits only for these.</summary>
    public static bool IsTransient(Exception? e) => e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsTransient),
        PostgresException answer => answer.IsTransient || IsTransientState(answer.SqlState),
        SqliteException file => IsTransientCode(file),
        DbException { IsTransient: true } or IOException or SocketException or TimeoutException => true,
        _ => IsTransient(e.InnerException),
    };

    /// <summary>True if the error concerns a database server, and not a local file.</summary>
    public static bool IsOfServer(Exception? e) => e is (DbException and not SqliteException) or SocketException
        || (e is not null && IsOfServer(e.InnerException));

    /// <summary>
    /// True for a client certificate or key that is incomplete, unreadable or of another pair, as during a renewal.
    /// Npgsql reads both files for each connection, and does not wrap their errors.
    /// </summary>
    public static bool IsOfClientCertificate(Exception? e) => e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsOfClientCertificate),
        CryptographicException or UnauthorizedAccessException => true,
        ArgumentException { ParamName: "privateKey" or "keyPem" } => true,
        _ => IsOfClientCertificate(e.InnerException),
    };

    /// <summary>True if the error is a unique key violation.</summary>
    public static bool IsDuplicate(Exception? e) => e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsDuplicate),
        DbException { SqlState: PostgresErrorCodes.UniqueViolation } => true,
        _ => IsDuplicate(e.InnerException),
    };

    /// <summary>
    /// True if a running store retries. A database server's errors can all be remedied while it waits, except for a row
    /// conflict. A SQLite file that has failed needs the verification of a start.
    /// </summary>
    public static bool IsRetried(Exception? e) => !IsDuplicate(e) && e switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(IsRetried),
        DbException and not SqliteException => true,
        _ => IsTransient(e) || IsRetried(e.InnerException),
    };

    // The disk is full, or another connection is writing. SQLite has rolled the transaction back.
    private static bool IsTransientCode(SqliteException e) =>
        e.SqliteErrorCode is SQLitePCL.raw.SQLITE_FULL or SQLitePCL.raw.SQLITE_BUSY
        || e.SqliteExtendedErrorCode == SQLitePCL.raw.SQLITE_IOERR_SHMSIZE;

    // SQLSTATE classes: connection errors, insufficient resources, shutdown or startup, and a standby that is not promoted yet.
    private static bool IsTransientState(string state) =>
        state.StartsWith("08", StringComparison.Ordinal) || state.StartsWith("53", StringComparison.Ordinal)
        || state.StartsWith("57P", StringComparison.Ordinal) || state == PostgresErrorCodes.ReadOnlySqlTransaction;
}
