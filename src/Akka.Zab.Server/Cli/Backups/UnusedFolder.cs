using Akka.Configuration;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Cli;

/// <summary>A data folder that was missing or empty before a command opened it, so that a refusal can leave it that way.</summary>
/// <param name="Path">The folder.</param>
/// <param name="IsMissing">True if it did not exist.</param>
internal sealed record UnusedFolder(string Path, bool IsMissing)
{
    /// <summary>Returns null if the folder has entries or cannot be read.</summary>
    public static UnusedFolder? Find(string path)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(path).Any() ? null : new UnusedFolder(path, IsMissing: false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is DirectoryNotFoundException && !File.Exists(path) ? new UnusedFolder(path, IsMissing: true) : null;
        }
    }

    /// <summary>Deletes what the command has created, unless a server has taken the folder since.</summary>
    public void Reset()
    {
        try
        {
            using (var folder = DataFolder.Open(Path)) folder.Clear();
            File.Delete(System.IO.Path.Combine(Path, DataFolder.LockFile));
            if (IsMissing) Directory.Delete(Path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ConfigurationException)
        {
            // The command's own error matters more, and the remaining files hold no history.
        }
    }
}
