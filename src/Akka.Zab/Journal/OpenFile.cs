using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>
/// SQLite's <c>sqlite3_file</c>: a file that a connection has open, and the functions with which SQLite uses it. Others may
/// take their place, and call those.
/// </summary>
internal unsafe struct OpenFile
{
    private const string Library = "e_sqlite3";

    // SQLITE_FCNTL_FILE_POINTER and SQLITE_FCNTL_JOURNAL_POINTER.
    private const int GetDatabase = 7;
    private const int GetLog = 28;

    // SQLITE_FCNTL_POWERSAFE_OVERWRITE.
    private const int IsSafe = 13;

    public FileFunctions* Functions;

    /// <summary>A connection's database; null if its SQLite is another one, or if it has no write-ahead log.</summary>
    /// <param name="connection">An open connection that has read from its database.</param>
    public static OpenFile* DatabaseOf(SqliteConnection connection) => Find(connection, GetDatabase);

    /// <summary>
    /// The write-ahead log, or null in the same cases; and where SQLite is told that a loss of power may damage what is beside
    /// the bytes that were written: there it may write more of a transaction after the sync.
    /// </summary>
    /// <param name="connection">An open connection that has read from its database.</param>
    public static OpenFile* LogOf(SqliteConnection connection)
    {
        var file = Find(connection, GetLog);
        var isSafe = -1;
        return file is not null
            && ControlFile(connection.Handle!.DangerousGetHandle(), null, IsSafe, &isSafe) == raw.SQLITE_OK
            && isSafe == 1
                ? file
                : null;
    }

    private static OpenFile* Find(SqliteConnection connection, int which)
    {
        if (raw.GetNativeLibraryName() != Library)
            return null;
        using var mode = connection.CreateCommand();
        mode.CommandText = "PRAGMA journal_mode";
        if (mode.ExecuteScalar() is not "wal")
            return null;
        try
        {
            OpenFile* file = null;
            var result = ControlFile(connection.Handle!.DangerousGetHandle(), null, which, &file);
            return result == raw.SQLITE_OK && file is not null && file->Functions is not null ? file : null;
        }
        catch (DllNotFoundException)
        {
            // Only SQLite's provider knows where it is.
            return null;
        }
    }

    [DllImport(Library, EntryPoint = "sqlite3_file_control", CallingConvention = CallingConvention.Cdecl)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ControlFile(nint connection, byte* database, int operation, void* argument);
}

/// <summary>SQLite's <c>sqlite3_io_methods</c>, of version 3 or before.</summary>
internal unsafe struct FileFunctions
{
    public int Version;
    public delegate* unmanaged[Cdecl]<OpenFile*, int> Close;
    public delegate* unmanaged[Cdecl]<OpenFile*, byte*, int, long, int> Read;
    public delegate* unmanaged[Cdecl]<OpenFile*, byte*, int, long, int> Write;
    public delegate* unmanaged[Cdecl]<OpenFile*, long, int> Truncate;
    public delegate* unmanaged[Cdecl]<OpenFile*, int, int> Sync;
    public delegate* unmanaged[Cdecl]<OpenFile*, long*, int> Size;
    public OtherFunctions Others;

    /// <summary>From <c>xLock</c> to <c>xUnfetch</c>.</summary>
    [InlineArray(12)]
    public struct OtherFunctions
    {
        private nint first;
    }
}
