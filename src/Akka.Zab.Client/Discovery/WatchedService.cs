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
        FollowAsync(first).Forget();
        return first.Task;
    }

    private async Task FollowAsync(TaskCompletionSource<Targets> first)
    {
        var policy = new FollowPolicy(FollowScope.Stream, FollowScope.Copy) { Report = report, ReportsOutages = true };
        try
        {
            await foreach (var instances in source.FollowAsync((zab, _) => watch(zab), policy, stop)
                .ConfigureAwait(false))
            {
                var targets = new Targets(instances);
                lock (_lock) _latest = Task.FromResult(targets);
                first.TrySetResult(targets);
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            first.TrySetException(e);
        }
        finally
        {
            // The next lookup starts again.
            lock (_lock) _latest = null;
            first.TrySetCanceled();
        }
    }
}
