using Medallion.Threading;

namespace Akka.Zab.Extensions.DistributedLocks;

/// <summary>Adapts a mutex or semaphore to the interfaces of the DistributedLock package.</summary>
/// <param name="inner">The lock.</param>
/// <param name="maxCount">The maximum number of holders.</param>
internal sealed class DistributedLock(IZabLock inner, int maxCount = 1) : IDistributedLock, IDistributedSemaphore
{
    public string Name => inner.Name;

    public int MaxCount => maxCount;

    public async ValueTask<IDistributedSynchronizationHandle> AcquireAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        new Handle(await inner.AcquireAsync(timeout, cancellationToken).ConfigureAwait(false));

    public async ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        await inner.TryAcquireAsync(timeout, cancellationToken).ConfigureAwait(false) is { } handle
            ? new Handle(handle)
            : null;

    public IDistributedSynchronizationHandle Acquire(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Block(() => AcquireAsync(timeout, cancellationToken));

    public IDistributedSynchronizationHandle? TryAcquire(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        Block(() => TryAcquireAsync(timeout, cancellationToken));

    // The call runs on the thread pool, so that blocking cannot deadlock a synchronization context.
    private static T Block<T>(Func<ValueTask<T>> call) => PoolCompensation.Wait(Task.Run(() => call().AsTask()));

    private sealed class Handle(IZabLockHandle inner) : IDistributedSynchronizationHandle
    {
        public CancellationToken HandleLostToken => inner.HandleLost;

        // The release is sent from this thread, so that a starved pool does not keep others waiting.
        public void Dispose() => PoolCompensation.Wait(inner.DisposeAsync().AsTask());

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
