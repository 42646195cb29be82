using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>A shared lock on a znode in which the application stores data.</summary>
public sealed class SharedLockDataTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const string Path = "/account";

    public static TheoryData<Via, int> Queues
    {
        get
        {
            var cases = new TheoryData<Via, int>();
            // The waiters of a long queue are granted without a listing.
            foreach (var via in (IEnumerable<Via>)All)
                foreach (var waiters in (int[])[6, 60]) cases.Add(via, waiters);
            return cases;
        }
    }

    [Theory, MemberData(nameof(Queues))]
    public async Task Readers_and_writers_write_nothing_and_get_rising_tokens(Via via, int waiters)
    {
        var zab = await Client(via);
        await zab.CreateAsync(Path, []);
        var stored = await zab.SetDataAsync(Path, [100]);
        var (shared, tokens) = (new ZabSharedLock(zab, Path), new List<long>());
        var first = await shared.AcquireExclusiveAsync(Patient);

        // No two readers are neighbours, so none hold together.
        var uses = Enumerable.Range(0, waiters).Select(n => UseAsync(
            n % 2 == 0 ? shared.AcquireSharedAsync(Patient) : shared.AcquireExclusiveAsync(Patient))).ToList();
        await Children(zab, Path, 1 + waiters);
        await UseAsync(Task.FromResult(first));
        await Task.WhenAll(uses);

        var now = await zab.GetDataAsync(Path);
        Assert.Equal([100], now.Data);
        Assert.Equal(stored.Version, now.Stat.Version);
        Assert.Equal(tokens.Distinct().Order(), tokens);

        async Task UseAsync(Task<Hold> acquiring)
        {
            await using var hold = await acquiring;
            tokens.Add(hold.FencingToken);
            Assert.Equal(0, (await zab.ExistsAsync(hold.Path))?.Version);
        }
    }

    [Theory, MemberData(nameof(Queues))]
    public async Task Mutexes_among_writers_get_rising_tokens(Via via, int waiters)
    {
        var zab = await Client(via);
        await zab.CreateAsync(Path, []);
        await zab.SetDataAsync(Path, [100]);
        var (shared, mutex, tokens) = (new ZabSharedLock(zab, Path), new ZabMutex(zab, Path), new List<long>());
        var first = await mutex.AcquireAsync(Patient);

        var uses = Enumerable.Range(0, waiters).Select(async n =>
        {
            await using var hold = await (
                n % 2 == 0 ? shared.AcquireExclusiveAsync(Patient) : mutex.AcquireAsync(Patient));
            tokens.Add(hold.FencingToken);
        }).ToList();
        await Children(zab, Path, 1 + waiters);
        await first.DisposeAsync();
        await Task.WhenAll(uses);

        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Theory, MemberData(nameof(Queues))]
    public async Task Mutexes_that_an_upgrade_has_overtaken_get_higher_tokens(Via via, int waiters)
    {
        var zab = await Client(via);
        var (reader, tokens) = (await new ZabSharedLock(zab, Path).AcquireUpgradeableAsync(Patient), new List<long>());
        var uses = Enumerable.Range(0, waiters).Select(async _ =>
        {
            await using var hold = await new ZabMutex(zab, Path).AcquireAsync(Patient);
            tokens.Add(hold.FencingToken);
        }).ToList();
        await Children(zab, Path, 1 + waiters);

        tokens.Add((await reader.UpgradeAsync(Patient)).FencingToken);
        await reader.DisposeAsync();
        await Task.WhenAll(uses);

        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Theory, MemberData(nameof(All))]
    public async Task An_upgrade_keeps_the_data_also_if_it_changes_during_the_wait(Via via)
    {
        var zab = await Client(via);
        await zab.CreateAsync(Path, null);
        var shared = new ZabSharedLock(zab, Path);
        await using var upgradeable = await shared.AcquireUpgradeableAsync(Patient);
        await (await upgradeable.UpgradeAsync(Patient)).DisposeAsync();
        Assert.Null((await zab.GetDataAsync(Path)).Data);

        var reader = await shared.AcquireSharedAsync(Patient);
        var upgrading = upgradeable.UpgradeAsync(Patient);
        await Children(zab, Path, 3);
        await zab.SetDataAsync(Path, [105]);
        await reader.DisposeAsync();
        await upgrading;

        Assert.Equal([105], (await zab.GetDataAsync(Path)).Data);
    }

    [Fact]
    public async Task An_upgrade_hears_a_release_request_that_came_before_its_grant()
    {
        var zab = await Client(Via.Wire);
        var shared = new ZabSharedLock(zab, Path);
        await using var upgradeable = await shared.AcquireUpgradeableAsync(Patient);
        var reader = await shared.AcquireSharedAsync(Patient);
        var upgrading = upgradeable.UpgradeAsync(Patient);
        await Children(zab, Path, 3);
        var upgrade = (await zab.GetChildrenAsync(Path)).Names
            .Single(static name => name.StartsWith(LockRules.Upgrading, StringComparison.Ordinal));

        await zab.SetDataAsync($"{Path}/{upgrade}", [.. "__REVOKE__"u8]);
        await reader.DisposeAsync();

        var writer = await upgrading;
        await Poll.UntilAsync(() => writer.ReleaseRequested.IsCancellationRequested, Patience, intervalMs: 1);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_overtaken_reader_keeps_its_place_unless_a_release_request_hides_the_grant(bool isRequested)
    {
        var (zab, other) = (await Client(Via.Wire), await Client(Via.Wire));
        var shared = new ZabSharedLock(zab, Path);
        using var givingUp = CancellationTokenSource.CreateLinkedTokenSource(Patient);
        await using var upgradeable = await shared.AcquireUpgradeableAsync(Patient);
        var writing = shared.AcquireExclusiveAsync(givingUp.Token);
        await Children(zab, Path, 2);
        var reading = new ZabSharedLock(other, Path).AcquireSharedAsync(Patient);
        await Children(zab, Path, 3);
        var queued = (await zab.GetChildrenAsync(Path)).Names.Select(static name => $"{Path}/{name}").ToList();
        var upgraded = await upgradeable.UpgradeAsync(Patient);
        await zab.SetDataAsync(Path, [101]);
        if (isRequested) await shared.RequestReleaseAsync(Patient);

        await givingUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
        await Poll.UntilAsync(
            () => reading.IsCompleted || other.Hub.HasListener(upgraded.Path, false), Patience, intervalMs: 1);

        Assert.False(reading.IsCompleted);
        await upgraded.DisposeAsync();
        await using var reader = await reading;
        Assert.Equal(!isRequested, queued.Contains(reader.Path));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_reader_that_an_upgrade_has_overtaken_waits_for_it(bool overwritesData)
    {
        var (zab, other) = (await Client(Via.Wire), await Client(Via.Wire));
        using var givingUp = CancellationTokenSource.CreateLinkedTokenSource(Patient);
        await using var upgradeable = await new ZabSharedLock(zab, Path).AcquireUpgradeableAsync(Patient);
        var writing = new ZabSharedLock(zab, Path).AcquireExclusiveAsync(givingUp.Token);
        await Children(zab, Path, 2);
        var reading = new ZabSharedLock(other, Path).AcquireSharedAsync(Patient);
        await Children(zab, Path, 3);
        var upgraded = await upgradeable.UpgradeAsync(Patient);
        if (overwritesData) await zab.SetDataAsync(Path, [101]);

        await givingUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
        await Poll.UntilAsync(
            () => reading.IsCompleted || other.Hub.HasListener(upgraded.Path, false), Patience, intervalMs: 1);

        Assert.False(reading.IsCompleted);
        await upgraded.DisposeAsync();
        await using var reader = await reading;
        Assert.True(reader.FencingToken > upgraded.FencingToken);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_reader_goes_before_an_upgrade_that_still_waits(bool hasGap)
    {
        var zab = await Client(Via.Wire);
        await zab.CreateAsync(Path, [100]);
        var shared = new ZabSharedLock(zab, Path);
        using var givingUp = CancellationTokenSource.CreateLinkedTokenSource(Patient);
        await using var upgradeable = await shared.AcquireUpgradeableAsync(Patient);
        // After a gap in the sequence numbers, the queue does not show that the upgrade waits for the first reader.
        if (hasGap) await (await shared.AcquireSharedAsync(Patient)).DisposeAsync();
        var first = await shared.AcquireSharedAsync(Patient);
        var writing = shared.AcquireExclusiveAsync(givingUp.Token);
        await Children(zab, Path, 3);
        var reading = shared.AcquireSharedAsync(Patient);
        await Children(zab, Path, 4);
        var upgrading = upgradeable.UpgradeAsync(Patient);
        await Children(zab, Path, 5);

        await givingUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
        var second = await reading;

        Assert.Equal([100], (await zab.GetDataAsync(Path)).Data);
        await first.DisposeAsync();
        await second.DisposeAsync();
        Assert.True((await upgrading).FencingToken > second.FencingToken);
    }
}
