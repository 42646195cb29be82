namespace Akka.Zab.Server.Host;

/// <summary>
/// Takes a server of a development ensemble out of the terminal's session. Linux shares the processors among sessions, not
/// among processes: beside a busy program in the same terminal, three servers and their clients would share what one gets.
/// </summary>
internal static class OwnSession
{
    /// <summary>Does nothing where there are no sessions, or where the process has one of its own already.</summary>
    public static void Begin()
    {
        if (OperatingSystem.IsLinux()) _ = Libc.setsid();
    }
}
