using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>
/// A lock that waits for a session first, and for another one if that has ended before it had the lock.
/// </summary>
/// <param name="name">Its name.</param>
/// <param name="sessions">Where sessions come from.</param>
/// <param name="time">The clock.</param>
/// <param name="tryTake">Waits for it in one session; <see cref="TimeSpan.MaxValue"/> is no limit.</param>
internal sealed class ZabLock(
    string name, LockSessions sessions, TimeProvider time,
    Func<ZabClient, TimeSpan, CancellationToken, Task<Hold?>> tryTake) : IZabLock
{
    public string Name => name;

    public async Task<IZabLockHandle> AcquireAsync(
        TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        await TakeAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellation).ConfigureAwait(false)
        ?? throw new TimeoutException($"The lock \"{name}\" could not be taken within {timeout:c}, because someone else holds it.");

    public Task<IZabLockHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellation = default) =>
        TakeAsync(timeout, cancellation);

    private async Task<IZabLockHandle?> TakeAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        if (timeout < TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "A timeout is zero or more, or infinite.");
        var isEndless = timeout == Timeout.InfiniteTimeSpan || timeout == TimeSpan.MaxValue;
        var started = time.GetTimestamp();
        while (true)
        {
            var zab = await sessions.GetAsync(name, Remaining(), cancellation).ConfigureAwait(false);
            try
            {
                if (await tryTake(zab, Remaining(), cancellation).ConfigureAwait(false) is not { } hold) return null;
                hold.Lost.UnsafeRegister(_ => sessions.Monitor.OnLockLost(name, zab), null);
                return new Handle(hold);
            }
            catch (ZabException e) when (e.Error == ZabError.SessionExpired)
            {
                // It had a place in the line at most, and that is gone: again, with the next session.
            }
        }

        TimeSpan Remaining() =>
            isEndless ? TimeSpan.MaxValue : TimeSpan.FromTicks(Math.Max(0, (timeout - time.GetElapsedTime(started)).Ticks));
    }

    private sealed class Handle(Hold hold) : IZabLockHandle
    {
        public long FencingToken => hold.FencingToken;

        public CancellationToken HandleLost => hold.Lost;

        public ValueTask DisposeAsync() => hold.DisposeAsync();
    }
}
