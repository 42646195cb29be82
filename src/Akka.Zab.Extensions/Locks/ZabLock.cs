using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>
/// A lock that waits for a session first, and for another one if that has ended before it had the lock.
/// </summary>
/// <param name="name">Its name.</param>
/// <param name="sessions">Where sessions come from.</param>
/// <param name="tryTake">Waits for it in one session; <see cref="TimeSpan.MaxValue"/> is no limit.</param>
internal sealed class ZabLock(
    string name, LockSessions sessions, Func<ZabClient, TimeSpan, CancellationToken, Task<Hold?>> tryTake) : IZabLock
{
    public string Name => name;

    public Task<IZabLockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        Deadline.RequireAsync(TakeAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellation), name, timeout ?? default);

    public Task<IZabLockHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellation = default) =>
        TakeAsync(timeout, cancellation);

    private async Task<IZabLockHandle?> TakeAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        if (timeout < TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "A timeout is zero or more, or infinite.");
        var hold = await sessions.Timed
            .RunAsync(name, timeout, (zab, left) => tryTake(zab, left, cancellation), cancellation)
            .ConfigureAwait(false);
        if (hold is null) return null;
        hold.Lost.UnsafeRegister(_ => sessions.Monitor.OnLockLost(name, hold.Client), null);
        return new Handle(hold);
    }

    private sealed class Handle(Hold hold) : IZabLockHandle
    {
        public long FencingToken => hold.FencingToken;

        public CancellationToken HandleLost => hold.Lost;

        public ValueTask DisposeAsync() => hold.DisposeAsync();
    }
}
