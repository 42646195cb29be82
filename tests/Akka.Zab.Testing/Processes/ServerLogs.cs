using System.Diagnostics;

namespace Akka.Zab.Testing;

/// <summary>
/// Saves logs in the folder that <c>SERVER_LOGS</c> names, if it is set. A fixture does not know whether its test has
/// failed, so all logs are saved, and <c>.ci/run</c> deletes those of a run that passes.
/// </summary>
public static class ServerLogs
{
    private static readonly string? Folder = Environment.GetEnvironmentVariable("SERVER_LOGS");

    private static readonly EnumerationOptions WithoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Creates an unbuffered log for the output of a process.</summary>
    public static TextWriter Create(int process) => Folder is null
        ? TextWriter.Null
        : new StreamWriter(PathOf($"{process}.log")) { AutoFlush = true };

    /// <summary>Copies the log files below a folder that is about to be deleted.</summary>
    public static void CopyFrom(string folder)
    {
        if (Folder is null) return;
        // A named pipe has no length, and would block its reader.
        var logs = new DirectoryInfo(folder).GetFiles("*.log", WithoutLinks).Where(static log => log.Length > 0);
        foreach (var log in logs)
        {
            var name = Path.GetRelativePath(Path.GetDirectoryName(folder)!, log.FullName);
            log.CopyTo(PathOf(name.Replace(Path.DirectorySeparatorChar, '-')), overwrite: true);
        }
    }

    private static string PathOf(string name)
    {
        var test = new StackTrace().GetFrames().Select(static frame => frame.GetMethod()?.DeclaringType)
            .Select(static type => (type?.DeclaringType ?? type)?.Name)
            .FirstOrDefault(static type => type?.EndsWith("Tests", StringComparison.Ordinal) == true);
        Directory.CreateDirectory(Folder!);
        return Path.Combine(Folder!, $"{DateTime.UtcNow:HHmmss.fff}-{test ?? "fixture"}-{name}");
    }
}
