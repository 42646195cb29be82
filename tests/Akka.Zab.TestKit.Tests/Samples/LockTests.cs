using Akka.Zab.Client.Recipes;
using Akka.Zab.TestKit;
using Xunit;

public class LockTests
{
    [Fact]
    public async Task The_lock_is_lost_when_the_session_expires()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var zab = await ensemble.ConnectAsync();
        var hold = await new ZabMutex(zab, "/locks/export").AcquireAsync();
        await ensemble.ExpireSessionAsync(zab);
        Assert.True(hold.Lost.IsCancellationRequested);
    }
}
