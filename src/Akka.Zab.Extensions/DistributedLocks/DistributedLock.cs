using Medallion.Threading;

namespace Akka.Zab.Extensions.DistributedLocks;

/// <summary>A lock of the ensemble as DistributedLock's interfaces have it: a mutex, or a semaphore.</summary>
/// <param name="inner">The lock.</param>
/// <param name="maxCount">How many have it at a time.</param>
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

    // On a thread of the pool, so that no synchronisation context waits for itself.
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
