namespace Akka.Zab.Extensions;

/// <summary>Creates distributed locks by name. Resolve it from the service provider.</summary>
public interface IZabLockProvider
{
    /// <summary>Creates a fair exclusive lock.</summary>
    /// <param name="name">The lock's name: any text, such as the id of an order, a customer or a file.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    IZabLock CreateLock(string name);

    /// <summary>Creates a reader-writer lock.</summary>
    /// <param name="name">The lock's name. Each kind of lock has its own namespace.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    IZabReaderWriterLock CreateReaderWriterLock(string name);

    /// <summary>Creates a semaphore.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="permits">The number of permits; at least 1, and the same for all clients.</param>
    /// <exception cref="ArgumentException">The name is empty, or the number of permits is below 1.</exception>
    IZabLock CreateSemaphore(string name, int permits);
}

/// <summary>A lock that is held across processes.</summary>
public interface IZabLock
{
    /// <summary>Its name.</summary>
    string Name { get; }

    /// <summary>Waits for the lock. Dispose the result to release it.</summary>
    /// <param name="timeout">
    /// How long to wait while others have it, or while no server can be reached; it covers every session that the call
    /// needs. Null, <see cref="Timeout.InfiniteTimeSpan"/> and <see cref="TimeSpan.MaxValue"/> wait for a holder forever.
    /// A free lock is granted however short the timeout, also while the first connection is still being made.
    /// </param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss. If the session ends while waiting, the wait continues in the next session.
    /// </remarks>
    /// <exception cref="TimeoutException">Someone else holds it, and the timeout has passed.</exception>
    /// <exception cref="Client.OperationTimeoutException">
    /// No server could be reached, so it is unknown who holds the lock. Thrown when the timeout has passed, or after
    /// <see cref="ZabOptions.ConnectTimeout"/> without a session.
    /// </exception>
    /// <exception cref="Client.NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="Client.NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    Task<IZabLockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellation = default);

    /// <summary>Tries to acquire the lock within a timeout.</summary>
    /// <param name="timeout">As for <see cref="AcquireAsync"/>; zero to take it only if it is free.</param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <returns>The handle, or null if the lock is held by others.</returns>
    /// <remarks>
    /// Survives a connection loss. If the session ends while waiting, the wait continues in the next session.
    /// </remarks>
    /// <exception cref="Client.OperationTimeoutException">
    /// No server could be reached, so it is unknown who holds the lock. Thrown when the timeout has passed, or after
    /// <see cref="ZabOptions.ConnectTimeout"/> without a session.
    /// </exception>
    /// <exception cref="Client.NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="Client.NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    Task<IZabLockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellation = default);
}

/// <summary>A distributed reader-writer lock.</summary>
public interface IZabReaderWriterLock
{
    /// <summary>Its name.</summary>
    string Name { get; }

    /// <summary>The shared (read) lock.</summary>
    IZabLock Reader { get; }

    /// <summary>The exclusive (write) lock.</summary>
    IZabLock Writer { get; }
}

/// <summary>A lock that is held.</summary>
public interface IZabLockHandle : IAsyncDisposable
{
    /// <summary>
    /// A number that increases with every new holder. No distributed lock can guarantee exclusion by itself, so pass
    /// this to the protected resource, which must reject a token lower than the highest it has seen.
    /// </summary>
    long FencingToken { get; }

    /// <summary>
    /// Cancelled when the lock is lost: the session has ended, or has been unconfirmed for so long that it may expire.
    /// Stop the protected work. Disposal does not cancel it. Neither this token nor linked tokens depend on the thread
    /// pool.
    /// </summary>
    CancellationToken HandleLost { get; }
}
