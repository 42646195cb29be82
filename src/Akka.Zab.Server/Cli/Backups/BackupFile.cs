using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary>A backup file of any version, read into memory.</summary>
internal sealed record BackupFile(ZnodeTree Tree, BackupSummary Summary)
{
    /// <exception cref="RefusedException">The file is missing, unreadable, damaged or not a backup.</exception>
    public static BackupFile Read(string path)
    {
        if (!File.Exists(path)) throw new RefusedException($"\"{path}\" does not exist, or is not a file.");
        try
        {
            using var line = new ProgressLine();
            using var file = File.OpenRead(path);
            var snapshot = new SnapshotReader();
            var summary = new SnapshotFileReader(file, snapshot, bytes => line.Report($"Reading the backup: {bytes >> 20} MiB")).Read();
            return new BackupFile(snapshot.Finish(), summary);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"{path}: {e.Message}");
        }
    }
}
