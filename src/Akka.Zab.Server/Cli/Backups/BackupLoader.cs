using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary>Loads a backup for a command that only reads it.</summary>
internal static class BackupLoader
{
    /// <summary>Reads a file, or a point in a folder. Standard error gets the progress, and says which state of a folder was read.</summary>
    /// <exception cref="RefusedException">The backup is missing or damaged, or lacks the point.</exception>
    public static LoadedBackup Load(string path, HistoryPoint? at)
    {
        LoadedBackup backup;
        try
        {
            using var line = new ProgressLine();
            backup = BackupSource.Load(path, at, bytes => line.Report($"Reading the backup: {bytes >> 20} MiB"), CancellationToken.None);
        }
        catch (BackupException e)
        {
            throw new RefusedException(e.Message);
        }

        foreach (var warning in backup.Warnings) Console.Error.WriteLine($"warning: {warning}");
        if (Directory.Exists(path))
        {
            var asked = at?.Time is { } time ? $" for {BackupFolder.Text(time, time.Offset)}" : "";
            Console.Error.WriteLine($"note: read the tree as of {Zxid.Text(backup.Tree.LastZxid)}{asked} from {backup.Source}.");
        }
        return backup;
    }
}
