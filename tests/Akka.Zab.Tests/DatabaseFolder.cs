using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.Tests;

/// <summary>A folder whose SQLite files a test has opened without a server, which would close them.</summary>
internal static class DatabaseFolder
{
    /// <summary>Closes the pooled connections first, because Windows does not delete an open database.</summary>
    public static void Delete(string folder)
    {
        Close(folder);
        Directory.Delete(folder, recursive: true);
    }

    /// <summary>Closes the pooled connections to this folder's files, and leaves those of other tests alone.</summary>
    public static void Close(string folder)
    {
        foreach (var file in Directory.GetFiles(folder, "*.db", SearchOption.AllDirectories))
            ConnectionPool.Close(SqliteFile.ConnectionString(file));
    }
}
