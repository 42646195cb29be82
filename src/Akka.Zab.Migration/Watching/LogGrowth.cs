using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Finds writes that ZooKeeper logged after a move. A log is read again only if it has changed.</summary>
internal sealed class LogGrowth(ImportedLogs imported)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private (NumberedFile Log, DateTime? Changed)[] seen = [];
    private Task? reading;

    /// <summary>A sentence about the later writes; null if there are none.</summary>
    public string? Evidence { get; private set; }

    /// <summary>A sentence that says why the logs could not be read; null if they could.</summary>
    public string? Failure { get; private set; }

    /// <summary>Reads on another thread, one read at a time, because the old machine's mount may hang.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (reading is not { IsCompleted: false })
            reading = Task.Run(Read, CancellationToken.None);
        try
        {
            await reading.WaitAsync(Timeout, cancellationToken).ConfigureAwait(false);
            Failure = null;
        }
        catch (TimeoutException)
        {
            Failure = $"{imported.Folder} could not be read within {Timeout.TotalSeconds} s.";
        }
        catch (Exception e) when (e is ZooKeeperDataException or IOException or UnauthorizedAccessException)
        {
            Failure = e.Message;
        }
    }

    private void Read()
    {
        var logs = imported.ListLatest();
        var current = Array.ConvertAll(logs, static log => (log, FileTimes.LastWrite(log.Path)));
        if (current.SequenceEqual(seen))
            return;
        Evidence = Enumerable.Reverse(logs).Any(imported.IsExceededBy)
            ? $"ZooKeeper wrote after the move: {imported.Folder} has transactions after zxid "
                + $"{Zxid.Text(imported.LastZxid)}, which were not imported."
            : null;
        seen = current;
    }
}
