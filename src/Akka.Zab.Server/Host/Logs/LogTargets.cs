using System.Text;
using NLog.Layouts;
using NLog.Targets;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>Configures NLog's target for each place that a log can go to.</summary>
internal static class LogTargets
{
    private const int EBUSY = 16;

    /// <summary>Writes to <see cref="Console.Out"/>. On a terminal, warnings and errors have colours.</summary>
    public static Target ForConsole(bool isJson) => isJson || Console.IsOutputRedirected
        ? new ConsoleTarget { Layout = OutputLayout(isJson) }
        : new ColoredConsoleTarget
        {
            Layout = OutputLayout(isJson),
            UseDefaultRowHighlightingRules = false,
            RowHighlightingRules =
            {
                new() { Condition = "level == LogLevel.Warn", ForegroundColor = ConsoleOutputColor.Yellow },
                new() { Condition = "level == LogLevel.Error", ForegroundColor = ConsoleOutputColor.Red },
            },
        };

    /// <summary>Redirected output is UTF-8 in every locale, and gets each entry in one write.</summary>
    public static Target ForStandardOutput(bool isJson) => Console.IsOutputRedirected
        ? ForStream(Console.OpenStandardOutput(), OutputLayout(isJson))
        : ForConsole(isJson);

    /// <exception cref="RefusedException">The file cannot be written, or is another kind of file.</exception>
    public static Target ForFile(string file, LogSettings settings, string dataFolder, string settingsFile)
    {
        var path = Path.GetFullPath(file);
        var inside = Path.TrimEndingDirectorySeparator(dataFolder) + Path.DirectorySeparatorChar;
        var isInDataFolder = path.StartsWith(inside, StringComparison.Ordinal);
        var stream = OpenFile(path, isInDataFolder ? dataFolder : null, settingsFile);
        var layout = LogFormat.Of(settings.IsJson);
        if (!stream.CanSeek || OutputFile.SpecialKind(path) is not null) return ForStream(stream, layout);
        stream.Dispose();
        var target = new ReopeningFileTarget
        {
            Layout = layout,
            FileName = Layout.FromLiteral(path),
            // A data folder that was moved or deleted must not come back.
            CreateDirs = !isInDataFolder,
        };
        if (!CanRotate(path)) return target;
        // NLog would remove each # from a literal.
        target.ArchiveFileName = Layout.FromMethod(_ => path);
        // NLog deletes the files that match. Its own pattern would match another server's log, such as zab_2.log.
        target.ArchiveSuffixFormat = ".rotated-{0:00}";
        // Without rotated files, NLog would delete the log at each start, and with it the reason for a crash.
        target.MaxArchiveFiles = Math.Max(settings.Keep, 1);
        target.ArchiveAboveSize = settings.Keep > 0 ? settings.MaxFileBytes : settings.MaxFileBytes / 2;
        return target;
    }

    private static Layout OutputLayout(bool isJson)
    {
        var layout = LogFormat.Of(isJson);
        return SystemdJournal.HasOutput
            ? Layout.FromMethod(entry => SystemdJournal.WithPriority(entry.Level, layout.Render(entry)))
            : layout;
    }

    private static MethodCallTarget ForStream(Stream stream, Layout layout) =>
        new("stream", (entry, _) => stream.Write(Encoding.UTF8.GetBytes(layout.Render(entry) + Environment.NewLine)));

    /// <summary>NLog hides its errors, so a file that cannot be written is refused here.</summary>
    private static FileStream OpenFile(string path, string? dataFolder, string settingsFile)
    {
        try
        {
            OutputFile.VerifyLog(path, settingsFile);
            // A log in the data folder is opened first, and must not create that folder with the default mode.
            if (dataFolder is not null) OwnerOnly.CreateFolder(dataFolder);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            return new(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"The log {path} cannot be written: {e.Message}");
        }
    }

    /// <summary>While a rename fails, NLog pauses or copies the whole log at each entry, and deletes others.</summary>
    private static bool CanRotate(string path)
    {
        try
        {
            var aside = $"{path}.{Path.GetRandomFileName()}";
            File.Create(aside, 0, FileOptions.DeleteOnClose).Dispose();
            // A link, such as /dev/stdout, may serve other processes. On Windows, a reader could block the way back.
            if (OperatingSystem.IsWindows() || new FileInfo(path).LinkTarget is not null) return true;
            // With overwrite, .NET does not fall back to a copy.
            File.Move(path, aside, overwrite: true);
            File.Move(aside, path, overwrite: true);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk may have room later, but a file that is a mount point stays busy.
            return e is IOException { HResult: not EBUSY };
        }
    }
}
