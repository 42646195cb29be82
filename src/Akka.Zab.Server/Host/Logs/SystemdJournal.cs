using NLog;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Prefixes lines with their syslog priority, such as <c>&lt;4&gt;</c>, so that <c>journalctl -p warning</c> works.
/// systemd's journal removes the prefix.
/// </summary>
internal static class SystemdJournal
{
    private const string Error = "<3>", Warning = "<4>", Info = "<6>", Debug = "<7>";

    /// <summary>True if standard output is connected to the journal.</summary>
    public static bool HasOutput => IsConnected(1);

    public static string WithPriority(LogLevel level, string text) => Prefix(
        level > LogLevel.Warn ? Error : level == LogLevel.Warn ? Warning : level == LogLevel.Info ? Info : Debug, text);

    /// <summary>Returns an error for standard error, with a priority if that is connected to the journal.</summary>
    public static string AsError(string text) => IsConnected(2) ? Prefix(Error, text) : text;

    /// <summary>Like <see cref="AsError"/>, for a warning.</summary>
    public static string AsWarning(string text) => IsConnected(2) ? Prefix(Warning, text) : text;

    private static string Prefix(string priority, string text) => priority + text.ReplaceLineEndings($"\n{priority}");

    private static bool IsConnected(int descriptor)
    {
        try
        {
            // The variable is DEVICE:INODE of the journal's socket. A child with other output inherits it too.
            return Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
                && new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget == $"socket:[{inode}]";
        }
        catch (IOException)
        {
            return false;
        }
    }
}
