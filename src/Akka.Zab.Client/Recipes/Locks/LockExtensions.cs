namespace Akka.Zab.Client.Recipes;

/// <summary>The short forms of the locks' methods, as in the DistributedLock package.</summary>
/// <remarks>
/// Each calls the lock's method that tries within a timeout, which describes the arguments and the other errors. As
/// extension methods, they make no call or method group of a lock ambiguous.
/// </remarks>
public static class LockExtensions
{
    /// <summary>Waits for the lock, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<Hold> AcquireAsync(
        this ZabMutex mutex, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(mutex.TryAcquireAsync(timeout, cancellationToken), mutex.Name, timeout);

    /// <summary>Acquires the lock without waiting for others. Returns null if they hold it.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<Hold?> TryAcquireAsync(
        this ZabMutex mutex, CancellationToken cancellationToken = default) =>
        mutex.TryAcquireAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Waits for a permit, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<Hold> AcquireAsync(
        this ZabSemaphore semaphore, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(semaphore.TryAcquireAsync(timeout, cancellationToken), semaphore.Name, timeout);

    /// <summary>Acquires a permit without waiting for others. Returns null if they hold all.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<Hold?> TryAcquireAsync(
        this ZabSemaphore semaphore, CancellationToken cancellationToken = default) =>
        semaphore.TryAcquireAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Waits for all the locks, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<MultiHold> AcquireAsync(
        this ZabMultiLock locks, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(locks.TryAcquireAsync(timeout, cancellationToken), locks.Name, timeout);

    /// <summary>Acquires all the locks without waiting for others. Returns null if they hold one.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<MultiHold?> TryAcquireAsync(
        this ZabMultiLock locks, CancellationToken cancellationToken = default) =>
        locks.TryAcquireAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Waits for a shared (read) lock, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<Hold> AcquireSharedAsync(
        this ZabSharedLock shared, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(shared.TryAcquireSharedAsync(timeout, cancellationToken), shared.Name, timeout);

    /// <summary>Acquires a shared (read) lock without waiting for others. Returns null if a writer is ahead.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<Hold?> TryAcquireSharedAsync(
        this ZabSharedLock shared, CancellationToken cancellationToken = default) =>
        shared.TryAcquireSharedAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Waits for the exclusive (write) lock, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<Hold> AcquireExclusiveAsync(
        this ZabSharedLock shared, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(shared.TryAcquireExclusiveAsync(timeout, cancellationToken), shared.Name, timeout);

    /// <summary>Acquires the exclusive (write) lock without waiting for others. Returns null if they hold it.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<Hold?> TryAcquireExclusiveAsync(
        this ZabSharedLock shared, CancellationToken cancellationToken = default) =>
        shared.TryAcquireExclusiveAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Waits for the upgradeable lock, for a limited time.</summary>
    /// <exception cref="TimeoutException">Others were in the way until the timeout; nothing is held.</exception>
    public static Task<UpgradeableHold> AcquireUpgradeableAsync(
        this ZabSharedLock shared, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Deadline.RequireAsync(shared.TryAcquireUpgradeableAsync(timeout, cancellationToken), shared.Name, timeout);

    /// <summary>Acquires the upgradeable lock without waiting for others. Returns null if they are ahead.</summary>
    /// <exception cref="OperationTimeoutException">No server was reachable.</exception>
    public static Task<UpgradeableHold?> TryAcquireUpgradeableAsync(
        this ZabSharedLock shared, CancellationToken cancellationToken = default) =>
        shared.TryAcquireUpgradeableAsync(TimeSpan.Zero, cancellationToken);
}
