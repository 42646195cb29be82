namespace Akka.Zab.Server.Host;

/// <summary>Where a server does what follows when something has come over a connection.</summary>
internal static class SocketThreads
{
    /// <summary>.NET reads this when the first connection of the process waits for something.</summary>
    const string Variable = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>
    /// Lets the thread that learns of a request answer it, unless the environment says otherwise. To wake another one takes
    /// longer than a read. A client of a database may wait in such a place for another of its connections, which the same
    /// thread would have to tell it of; so with a database server each gets a thread of its own.
    /// </summary>
    public static void Choose(ZabSettings settings)
    {
        if (!settings.Journal.IsSqlite || !settings.Snapshots.IsSqlite) return;
        if (Environment.GetEnvironmentVariable(Variable) is null) Environment.SetEnvironmentVariable(Variable, "1");
    }
}
