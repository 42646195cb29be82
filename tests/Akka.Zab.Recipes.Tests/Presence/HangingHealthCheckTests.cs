using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Registrations whose health check does not return.</summary>
public class HangingHealthCheckTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly FakeTimeProvider _time = new();

    [Theory, InlineData("waits"), InlineData("ignores its token"), InlineData("blocks")]
    public async Task The_instance_is_unhealthy_until_a_later_check_succeeds(string how)
    {
        var registry = new ZabServiceRegistry(await Client(Via.Wire), "/s", _time);
        var end = new TaskCompletionSource();
        using var hanging = new SemaphoreSlim(0);
        var calls = 0;
        var registration = await registry.RegisterAsync(
            "orders", new ServiceInstance("a", new Uri("http://orders.test")), CheckAsync, Interval);
        _time.Advance(Interval);
        await hanging.WaitAsync(Patient);

        _time.Advance(2 * Interval);
        await OneServer.UntilAsync(async () => !await IsHealthyAsync());

        Volatile.Write(ref calls, int.MinValue);
        await OneServer.UntilAsync(() =>
        {
            _time.Advance(Interval);
            return IsHealthyAsync();
        });
        await registration.DisposeAsync().AsTask().WaitAsync(Patient);
        end.SetResult();

        async Task<bool> IsHealthyAsync() => (await registry.GetInstancesAsync("orders"))[0].Healthy;

        async Task<bool> CheckAsync(CancellationToken cancellationToken)
        {
            if (Interlocked.Increment(ref calls) <= 1) return true;
            hanging.Release();
            if (how == "blocks") Block(end.Task);
            await end.Task.WaitAsync(how == "waits" ? cancellationToken : CancellationToken.None);
            return true;
        }
    }

    [Fact]
    public async Task Checks_that_never_return_do_not_pile_up()
    {
        var health = new InstanceHealth(
            static _ => new TaskCompletionSource<bool>().Task, Interval, _time, static _ => { });
        var started = 0;
        for (var tick = 0; tick < 1_000; tick++)
        {
            var checking = health.CheckAsync(Patient);
            if (!checking.IsCompleted) started++;
            _time.Advance(2 * Interval);
            Assert.False(await checking);
        }
        Assert.Equal(9, started);
    }

    private void Block(Task until) => until.Wait(Patient);
}
