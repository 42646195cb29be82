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

    // Runs on the thread pool, so that blocking cannot deadlock a synchronization context.
    public IDistributedSynchronizationHandle Acquire(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Task.Run(() => AcquireAsync(timeout, cancellationToken).AsTask(), CancellationToken.None).GetAwaiter().GetResult();

    public IDistributedSynchronizationHandle? TryAcquire(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        Task.Run(() => TryAcquireAsync(timeout, cancellationToken).AsTask(), CancellationToken.None)
            .GetAwaiter().GetResult();

    private sealed class Handle(IZabLockHandle inner) : IDistributedSynchronizationHandle
    {
        public CancellationToken HandleLostToken => inner.HandleLost;

        // The release is sent from this thread, so that a starved pool does not keep others waiting.
        public void Dispose() => inner.DisposeAsync().AsTask().GetAwaiter().GetResult();

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
