using Medallion.Threading;

namespace Akka.Zab.Extensions.DistributedLocks;

/// <summary>Adapts a reader-writer lock to the interface of the DistributedLock package.</summary>
/// <param name="inner">The lock.</param>
internal sealed class DistributedReaderWriterLock(IZabReaderWriterLock inner) : IDistributedReaderWriterLock
{
    private readonly DistributedLock _reader = new(inner.Reader);
    private readonly DistributedLock _writer = new(inner.Writer);

    public string Name => inner.Name;

    public IDistributedSynchronizationHandle AcquireReadLock(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _reader.Acquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireReadLockAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _reader.AcquireAsync(timeout, cancellationToken);

    public IDistributedSynchronizationHandle? TryAcquireReadLock(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _reader.TryAcquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireReadLockAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _reader.TryAcquireAsync(timeout, cancellationToken);

    public IDistributedSynchronizationHandle AcquireWriteLock(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _writer.Acquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireWriteLockAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _writer.AcquireAsync(timeout, cancellationToken);

    public IDistributedSynchronizationHandle? TryAcquireWriteLock(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _writer.TryAcquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireWriteLockAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        _writer.TryAcquireAsync(timeout, cancellationToken);
}
