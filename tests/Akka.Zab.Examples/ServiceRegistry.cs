namespace Akka.Zab.Examples;

/// <summary>Service discovery with health checks and load balancing.</summary>
public class ServiceRegistry(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Register_and_look_up(Via via)
    {
        await using var sessions = Sessions(via);

        var registry = new ZabServiceRegistry(sessions, "/services");
        var instance = new ServiceInstance("orders-1", new Uri("http://10.0.0.1:8080"));
        await using var registration = await registry.RegisterAsync("orders", instance, cancellation: ct);

        // In a caller. Keep the balancer between calls; Pick returns null if no instance is healthy.
        var balancer = LoadBalancer.RoundRobin();
        var target = balancer.Pick(await registry.GetInstancesAsync("orders", ct));

        Assert.Equal(instance.Address, target?.Address);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Balance_over_instances(Via via)
    {
        await using var server = await ConnectAsync(via);
        await using var client = await ConnectAsync(via);
        var registry = new ZabServiceRegistry(server, "/services");
        var first = new ServiceInstance("orders-1", new Uri("http://10.0.0.1:8080"))
        {
            Weight = 3,
            Metadata = new Dictionary<string, string> { ["zone"] = "a" },
        };
        var second = new ServiceInstance("orders-2", new Uri("http://10.0.0.2:8080"));
        await using var one = await registry.RegisterAsync(
            "orders", first, health: _ => Task.FromResult(true), cancellation: ct);
        await using var two = await registry.RegisterAsync("orders", second, cancellation: ct);

        await client.SyncAsync(ct); // makes the other client's writes visible
        var instances = await new ZabServiceRegistry(client, "/services").GetInstancesAsync("orders", ct);
        var balancer = LoadBalancer.RoundRobin(); // or Weighted, or Sticky
        Assert.Equal("orders-1", balancer.Pick(instances)?.Id);
        Assert.Equal("orders-2", balancer.Pick(instances)?.Id);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Watch_the_health_of_instances(Via via)
    {
        await using var server = await ConnectAsync(via);
        await using var client = await ConnectAsync(via);
        await using var seen = new ZabServiceRegistry(client, "/services")
            .WatchAsync("orders", ct).GetAsyncEnumerator();
        await seen.MoveNextAsync();
        Assert.Empty(seen.Current);

        var healthy = true; // the result of the service's health check, which is polled
        await using var listed = await new ZabServiceRegistry(server, "/services").RegisterAsync(
            "orders", new ServiceInstance("orders-1", new Uri("http://10.0.0.1:8080")),
            _ => Task.FromResult(Volatile.Read(ref healthy)), TimeSpan.FromMilliseconds(10), ct);
        await seen.MoveNextAsync();
        Assert.Equal("orders-1", LoadBalancer.RoundRobin().Pick(seen.Current)?.Id);

        Volatile.Write(ref healthy, false);
        await seen.MoveNextAsync();
        Assert.Null(LoadBalancer.RoundRobin().Pick(seen.Current)); // registered, but not picked
    }
}
