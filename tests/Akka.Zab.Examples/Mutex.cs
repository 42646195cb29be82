namespace Akka.Zab.Examples;

/// <summary>A distributed lock: one holder at a time, in the order of the requests.</summary>
public class Mutex(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Write_under_a_lock(Via via)
    {
        await using var sessions = Sessions(via);
        var storage = new FencedStorage();

        var mutex = new ZabMutex(sessions, "/locks/orders");
        await using (var hold = await mutex.AcquireAsync(ct))
            await storage.WriteAsync("order 1", hold.FencingToken, hold.Lost);

        Assert.Equal("order 1", storage.Value);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Try_to_acquire_with_a_timeout(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var other = await ConnectAsync(via);

        await using var hold = await new ZabMutex(zab, "/locks/orders").TryAcquireAsync(TimeSpan.Zero, ct);
        Assert.NotNull(hold);
        Assert.Null(await new ZabMutex(other, "/locks/orders").TryAcquireAsync(TimeSpan.FromMilliseconds(10), ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Reenter_a_lock(Via via)
    {
        await using var sessions = Sessions(via);

        var mutex = new ZabMutex(sessions, "/locks/orders", reentrant: true);
        async Task<Hold> LockAsync() => await mutex.AcquireAsync(ct);

        await using var outer = mutex.Adopt(await LockAsync()); // a hold from an async helper needs Adopt
        await using var inner = await mutex.AcquireAsync(ct); // granted immediately

        Assert.Equal(outer.FencingToken, inner.FencingToken);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Lock_two_accounts_or_none(Via via)
    {
        await using var sessions = Sessions(via);
        await using var other = await ConnectAsync(via);
        var transfers = 0;

        async Task TransferAsync(IReadOnlyList<Hold> holds, CancellationToken lost)
        {
            Assert.Equal([true, true], holds.Select(hold => hold.IsHeld));
            var reversed = new ZabMultiLock(other, ["/accounts/1", "/accounts/2"]);
            Assert.Null(await reversed.TryAcquireAsync(TimeSpan.Zero, lost));
            transfers++;
        }

        var accounts = new ZabMultiLock(sessions, ["/accounts/2", "/accounts/1"]);
        await using (var both = await accounts.AcquireAsync(ct))
            await TransferAsync(both.Holds, both.Lost);
        Assert.Equal(1, transfers);

        await using var second = await new ZabMutex(other, "/accounts/2").AcquireAsync(ct);
        Assert.Null(await accounts.TryAcquireAsync(TimeSpan.Zero, ct));
        await using var first = await new ZabMutex(other, "/accounts/1").TryAcquireAsync(TimeSpan.Zero, ct);
        Assert.NotNull(first); // the failed attempt released it
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Ask_the_holder_to_release(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var other = await ConnectAsync(via);
        var urgent = new ZabMutex(other, "/locks/backup");
        Assert.False(await urgent.RequestReleaseAsync(ct)); // the lock is free

        var hold = await new ZabMutex(zab, "/locks/backup").AcquireAsync(ct);
        var asked = new TaskCompletionSource();
        hold.ReleaseRequested.Register(asked.SetResult);
        Assert.True(await urgent.RequestReleaseAsync(ct));
        await asked.Task.WaitAsync(ct);
        Assert.True(hold.IsHeld); // until the holder disposes it

        await hold.DisposeAsync();
        await using var mine = await urgent.AcquireAsync(ct);
        Assert.False(mine.ReleaseRequested.IsCancellationRequested);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task See_who_holds_a_lock(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var hold = await new ZabMutex(zab, "/locks/orders").AcquireAsync(ct);
        var holder = Text((await zab.GetDataAsync(hold.Path)).Data); // followed by ZabClientOptions.Label
        Assert.Equal($"{Environment.MachineName}/{Environment.ProcessId}", holder);
    }

    /// <summary>
    /// A resource that rejects stale fencing tokens, because a holder can be paused and lose its lock before it writes.
    /// </summary>
    private sealed class FencedStorage
    {
        private long _highestToken;

        public string? Value { get; private set; }

        public Task WriteAsync(string value, long fencingToken, CancellationToken lost)
        {
            lost.ThrowIfCancellationRequested();
            // In the protected resource. The check and the write must be one atomic step.
            if (fencingToken < _highestToken) throw new InvalidOperationException("The fencing token is stale.");
            (_highestToken, Value) = (fencingToken, value);
            return Task.CompletedTask;
        }
    }
}
