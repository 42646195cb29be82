using Medallion.Threading;

namespace Akka.Zab.Extensions.DistributedLocks;

/// <summary>
/// Adapts <see cref="IZabLockProvider"/> to the interfaces of the DistributedLock package. A name refers to the same
/// lock through either API.
/// </summary>
/// <param name="locks">The locks.</param>
internal sealed class DistributedLockProvider(IZabLockProvider locks)
    : IDistributedLockProvider, IDistributedReaderWriterLockProvider, IDistributedSemaphoreProvider
{
    public IDistributedLock CreateLock(string name) => new DistributedLock(locks.CreateLock(name));

    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) =>
        new DistributedReaderWriterLock(locks.CreateReaderWriterLock(name));

    public IDistributedSemaphore CreateSemaphore(string name, int maxCount) =>
        new DistributedLock(locks.CreateSemaphore(name, maxCount), maxCount);
}
