namespace Akka.Zab.Server.Host.Logs;

/// <summary>Puts what a server prints where its settings want it.</summary>
internal static class ServerLog
{
    /// <summary>Opens the log.</summary>
    /// <param name="settings">Which form it has, and how long it becomes.</param>
    /// <param name="named">The file that the command line names; null for the one of the settings.</param>
    /// <param name="dataFolder">The server's data folder, absolute.</param>
    /// <exception cref="RefusedException">It cannot be written.</exception>
    public static void Open(LogSettings settings, string? named, string dataFolder)
    {
        if (named is not null && string.IsNullOrWhiteSpace(named)) throw new RefusedException("--log needs the name of a file.");
        var file = named ?? settings.File;
        if (file.Length > 0) Console.SetOut(new LogWriter(Open(file, settings, dataFolder)));
        if (settings.IsJson) Console.SetOut(new JsonLines(Console.Out, TimeProvider.System));
    }

    static RotatingFile Open(string file, LogSettings settings, string dataFolder)
    {
        try
        {
            var path = Path.GetFullPath(file);
            // A log in the data folder is opened first, and must not create that folder with the default mode.
            if (path.StartsWith(Path.TrimEndingDirectorySeparator(dataFolder) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
                OwnerOnly.CreateFolder(dataFolder);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            return new RotatingFile(path, settings.MaxFileBytes, settings.Keep);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"The log {file} cannot be written: {e.Message}");
        }
    }
}
