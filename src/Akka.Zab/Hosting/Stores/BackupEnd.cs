using Akka.Event;
using Akka.Zab.Archive;

namespace Akka.Zab.Hosting;

/// <summary>Reads where a member's scheduled backups end, for <see cref="History.BackupEvidence"/>.</summary>
internal static class BackupEnd
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns the last zxid in the backups; 0 if there are none. A damaged folder or a share that hangs must not keep
    /// the server from starting, so they give 0 and a warning.
    /// </summary>
    public static long Read(ArchiveSettings? backups, ILoggingAdapter log)
    {
        if (backups is null)
            return 0;
        var reading = Task.Factory.StartNew(
            new ArchiveReader(backups.Folder).LastZxid, CancellationToken.None, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        Task.WaitAny([reading], _timeout);
        if (reading.IsCompletedSuccessfully)
            return reading.Result;
        log.Warning(
            "This start cannot verify that the data is as recent as the backups in {0}: {1}", backups.Folder,
            reading.Exception?.InnerException?.Message ?? $"They were not read within {_timeout.TotalSeconds} s.");
        return 0;
    }
}
