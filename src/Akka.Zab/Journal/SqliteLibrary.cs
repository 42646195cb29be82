using Akka.Configuration;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>SQLite's native library, which the first connection of a process loads.</summary>
internal static class SqliteLibrary
{
    /// <summary>The oldest glibc that loads the library. .NET itself also runs on older ones.</summary>
    public const string MinGlibc = "2.34";

    /// <summary>Creates a connection that is not open yet.</summary>
    /// <exception cref="ConfigurationException">This machine's glibc is too old.</exception>
    public static SqliteConnection CreateConnection(string connectionString)
    {
        try
        {
            return new SqliteConnection(connectionString);
        }
        catch (TypeInitializationException e) when (
            e.GetBaseException() is DllNotFoundException cause
            && cause.Message.Contains("GLIBC_", StringComparison.Ordinal))
        {
            // The runtime's message hides the cause in a list of all paths that it has tried.
            throw new ConfigurationException(
                $"SQLite cannot be loaded: it needs glibc {MinGlibc} or later, and this machine has an older one. "
                + "Run Akka.Zab in a container, or on a newer Linux such as RHEL 9, Debian 12 or Ubuntu 22.04.",
                e);
        }
    }
}
