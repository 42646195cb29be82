namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Deletes ZooKeeper's old snapshots, as Akka.Zab does with its own. ZooKeeper purges once an hour at most, and a growing tree
/// leaves about 60 GB of snapshots before it has five million znodes.
/// </summary>
internal sealed class SnapshotPurge : IDisposable
{
    /// <summary>The number of snapshots that both systems retain by default.</summary>
    private const int Kept = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Timer timer;

    /// <param name="ensemble">The parent of the servers' folders.</param>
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
            // Each start recreates the folders.
        }
    }
}
