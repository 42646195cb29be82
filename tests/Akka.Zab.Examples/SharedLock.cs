namespace Akka.Zab.Examples;

/// <summary>A reader-writer lock, with an upgradeable read lock.</summary>
public class SharedLock(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Many_readers_or_one_writer(Via via)
    {
        await using var sessions = Sessions(via);

        var reports = new ZabSharedLock(sessions, "/locks/reports");
        var one = await reports.AcquireSharedAsync(ct);
        var two = await reports.AcquireSharedAsync(ct);
        var writing = reports.AcquireExclusiveAsync(ct); // waits for both readers
        await one.DisposeAsync();
        await two.DisposeAsync();
        await using var writer = await writing;

        Assert.True(writer.FencingToken > two.FencingToken);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Upgrade_a_read_lock(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var reading = await new ZabSharedLock(zab, "/locks/reports").AcquireUpgradeableAsync(ct);

        // Other readers may hold the lock too. Only one holder is upgradeable, so upgrades cannot deadlock.
        await using (var writing = await reading.UpgradeAsync(ct))
            Assert.True(writing.IsHeld);

        Assert.True(reading.IsHeld); // back to a read lock
    }
}
