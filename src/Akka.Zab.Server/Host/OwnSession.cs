namespace Akka.Zab.Server.Host;

/// <summary>
/// Moves a development server into its own process session. Linux divides CPU time among sessions, so otherwise all servers and
/// clients started from one terminal would compete for a single share.
/// </summary>
internal static class OwnSession
{
    /// <summary>Does nothing outside Linux, or if the process already leads a session.</summary>
    public static void Begin()
    {
        if (OperatingSystem.IsLinux()) _ = Libc.setsid();
    }
}
