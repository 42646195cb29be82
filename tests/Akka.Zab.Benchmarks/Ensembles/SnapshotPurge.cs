namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Deletes the old snapshots of ZooKeeper's servers, as ours do with theirs. ZooKeeper does so once an hour at most, and a
/// growing tree leaves some 60 GB of them before it has five million znodes.
/// </summary>
internal sealed class SnapshotPurge : IDisposable
{
    /// <summary>The default of both systems.</summary>
    private const int Kept = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Timer timer;

    /// <param name="ensemble">The folder that has one for each server.</param>
    public SnapshotPurge(string ensemble) => timer = new Timer(_ => Purge(ensemble), null, Interval, Interval);

    public void Dispose() => timer.Dispose();

    private static void Purge(string ensemble)
    {
        try
        {
            var snapshots = new DirectoryInfo(ensemble).GetFiles("snapshot.*", SearchOption.AllDirectories);
            foreach (var ofServer in snapshots.GroupBy(static file => file.DirectoryName))
            {
                foreach (var old in ofServer.OrderByDescending(static file => file.LastWriteTimeUtc).Skip(Kept))
                    old.Delete();
            }
        }
        catch (DirectoryNotFoundException)
        {
            // Each start makes the folders anew.
        }
    }
}
