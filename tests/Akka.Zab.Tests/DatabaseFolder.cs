using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.Tests;

/// <summary>A folder whose SQLite files a test has opened without a server, which would close them.</summary>
internal static class DatabaseFolder
{
    /// <summary>Closes the pooled connections first, because Windows does not delete an open database.</summary>
    public static void Delete(string folder)
    {
        foreach (var file in Directory.GetFiles(folder, "*.db", SearchOption.AllDirectories))
            ConnectionPool.Close(SqliteFile.ConnectionString(file));
        Directory.Delete(folder, recursive: true);
    }
}
