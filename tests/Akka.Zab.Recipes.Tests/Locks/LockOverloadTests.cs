using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>The short forms of the locks' methods. These tests compile only if no released call is ambiguous.</summary>
public sealed class LockOverloadTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Fact]
    public async Task A_mutex_has_the_short_forms()
    {
        var it = new ZabMutex(await Client(Via.Wire), "/l");
        await CheckAsync(
            () => it.AcquireAsync(default), () => it.TryAcquireAsync(default), () => it.TryAcquireAsync(),
            timeout => it.AcquireAsync(timeout));
    }

    [Fact]
    public async Task A_semaphore_has_the_short_forms()
    {
        var it = new ZabSemaphore(await Client(Via.Wire), "/l", 1);
        await CheckAsync(
            () => it.AcquireAsync(default), () => it.TryAcquireAsync(default), () => it.TryAcquireAsync(),
            timeout => it.AcquireAsync(timeout));
    }

    [Fact]
    public async Task A_multi_lock_has_the_short_forms()
    {
        var it = new ZabMultiLock(await Client(Via.Wire), ["/a", "/b"]);
        await CheckAsync(
            () => it.AcquireAsync(default), () => it.TryAcquireAsync(default), () => it.TryAcquireAsync(),
            timeout => it.AcquireAsync(timeout));
    }

    [Fact]
    public async Task A_shared_lock_has_the_short_forms()
    {
        var it = new ZabSharedLock(await Client(Via.Wire), "/l");
        await CheckAsync(
            () => it.AcquireExclusiveAsync(default), () => it.TryAcquireSharedAsync(default),
            () => it.TryAcquireSharedAsync(), timeout => it.AcquireSharedAsync(timeout));
        await CheckAsync(
            () => it.AcquireSharedAsync(default), () => it.TryAcquireExclusiveAsync(default),
            () => it.TryAcquireExclusiveAsync(), timeout => it.AcquireExclusiveAsync(timeout));
        await CheckAsync(
            () => it.AcquireUpgradeableAsync(default), () => it.TryAcquireUpgradeableAsync(default),
            () => it.TryAcquireUpgradeableAsync(), timeout => it.AcquireUpgradeableAsync(timeout));
    }

    [Fact]
    public async Task A_default_argument_is_still_a_token_and_not_a_timeout_of_zero()
    {
        var zab = await Client(Via.Wire);
        var mutex = new ZabMutex(zab, "/l");
        // A method group has a natural type only while it has one method.
        var acquire = mutex.AcquireAsync;
        var first = await acquire(default);

        var second = mutex.AcquireAsync(default);
        await Children(zab, "/l", 2);
        await zab.SyncAsync();
        await first.DisposeAsync();

        await using var hold = await second;
        Assert.Null(await mutex.TryAcquireAsync(patience: default, cancellation: default));
        Assert.Throws<ArgumentNullException>(static () => new ZabMutex(null!, "/l"));
        Assert.Throws<ArgumentNullException>(static () => new ZabSessions((string)null!));
    }

    private static async Task CheckAsync<T>(
        Func<Task<T>> block, Func<Task<T?>> tryDefault, Func<Task<T?>> tryNow, Func<TimeSpan, Task<T>> acquire)
        where T : class, IAsyncDisposable
    {
        await using (await block())
        {
            Assert.Null(await tryDefault());
            Assert.Null(await tryNow());
            await Assert.ThrowsAsync<TimeoutException>(() => acquire(TimeSpan.FromMilliseconds(1)));
        }
        await using (var hold = await tryNow()) Assert.NotNull(hold);
        await using (var hold = await acquire(TimeSpan.Zero)) Assert.NotNull(hold);
    }
}
