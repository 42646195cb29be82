namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Starts and stops a worker's partitions. It outlives sessions, so a partition's work never overlaps itself in one
/// worker, and work that does not stop delays only its own partition. Not thread-safe.
/// </summary>
internal sealed class PartitionShare(PartitionSettings settings, Func<int, Hold, CancellationToken, Task> work)
{
    private readonly Dictionary<int, CancellationTokenSource> _assigned = [];
    private readonly Dictionary<int, Task> _runs = [];

    /// <summary>Starts the partitions that are new, and cancels those that are no longer assigned.</summary>
    /// <param name="session">The session in which to hold them.</param>
    /// <param name="partitions">The worker's share.</param>
    /// <param name="fail">Receives an error that no retry in this session can cure.</param>
    public void Assign(PartitionSession session, int[] partitions, Action<Exception> fail)
    {
        Revoke([.. _assigned.Keys.Except(partitions)]);
        foreach (var (partition, run) in _runs)
            if (run.IsCompleted) _runs.Remove(partition);
        foreach (var partition in partitions.Where(partition => !_assigned.ContainsKey(partition)))
        {
            var revoked = _assigned[partition] = new CancellationTokenSource();
            _runs[partition] = RunAsync(partition, _runs.GetValueOrDefault(partition), revoked.Token);
        }

        async Task RunAsync(int partition, Task? previous, CancellationToken revoked)
        {
            if (previous is not null) await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var run = new PartitionRunner(session, settings, partition, work).RunAsync(revoked);
            await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (run.Exception?.InnerException is { } failure) fail(failure);
        }
    }

    /// <summary>Cancels all partitions. The task completes when all are released, and never fails.</summary>
    public Task StopAsync()
    {
        Revoke([.. _assigned.Keys]);
        return Task.WhenAll(_runs.Values);
    }

    private void Revoke(int[] partitions)
    {
        foreach (var partition in partitions)
            if (_assigned.Remove(partition, out var revoked)) revoked.Cancel();
    }
}
