namespace Akka.Zab.Examples;

/// <summary>A distributed semaphore: at most N holders across all processes.</summary>
public class Semaphore(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Two_at_a_time(Via via)
    {
        await using var sessions = Sessions(via);

        var connections = new ZabSemaphore(sessions, "/limits/warehouse", permits: 2);
        var one = await connections.AcquireAsync(ct);
        await using var two = await connections.AcquireAsync(ct);
        var three = connections.AcquireAsync(ct); // waits for a free permit
        await one.DisposeAsync();
        await using var permit = await three;

        Assert.True(permit.IsHeld);
        Assert.Equal(2, await connections.CountAsync(ct));
    }
}
