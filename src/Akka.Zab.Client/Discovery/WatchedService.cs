using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Discovery;

/// <summary>The instances of one service, kept up to date from when somebody first asks.</summary>
/// <param name="source">The sessions.</param>
/// <param name="watch">Yields the instances in one session, and again whenever they change.</param>
/// <param name="report">Logs a failure that no lookup receives.</param>
/// <param name="stop">Ends the retries.</param>
internal sealed class WatchedService(
    SessionSource source, Func<ZabClient, IAsyncEnumerable<IReadOnlyList<ServiceInstance>>> watch,
    Action<Exception> report, CancellationToken stop)
{
    private readonly Lock _lock = new();
    private Task<Targets>? _latest;

    /// <summary>Returns the last known instances. The first call starts the watch, and waits for them.</summary>
    /// <exception cref="ZabException">They could not be read.</exception>
    public Task<Targets> InstancesAsync()
    {
        TaskCompletionSource<Targets> first;
        lock (_lock)
        {
            if (_latest is not null) return _latest;
            first = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _latest = first.Task;
            _latest.Forget();
        }
        _ = FollowAsync(first);
        return first.Task;
    }

    private async Task FollowAsync(TaskCompletionSource<Targets> first)
    {
        var policy = new RetryPolicy(RetryScope.Transient) { Report = report, ReportsOutages = true };
        try
        {
            // The last instances remain the answer until the next attempt has read them.
            await source.RetryAsync(FollowSessionAsync, policy, stop).ConfigureAwait(false);
            first.TrySetCanceled();
        }
        catch (Exception e)
        {
            // A failure after the first read has no caller. The next lookup reads the service again.
            if (e is OperationCanceledException) first.TrySetCanceled();
            else if (!first.TrySetException(e) && e is not ObjectDisposedException) report(e);
        }
        finally
        {
            lock (_lock) _latest = null;
        }

        async Task FollowSessionAsync(ZabClient zab)
        {
            // The new session's server may be behind the previous one's. A read-only server refuses the sync.
            if (first.Task.IsCompleted) await zab.SyncAsync(stop).ConfigureAwait(false);
            await foreach (var instances in watch(zab).ConfigureAwait(false))
            {
                policy.Reset();
                var targets = new Targets(instances);
                lock (_lock) _latest = Task.FromResult(targets);
                first.TrySetResult(targets);
            }
        }
    }
}
