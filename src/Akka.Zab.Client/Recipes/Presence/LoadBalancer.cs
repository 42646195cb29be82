namespace Akka.Zab.Client.Recipes;

/// <summary>Chooses among the healthy instances of a service. Thread-safe.</summary>
public abstract class LoadBalancer
{
    /// <summary>Picks the instances in turn.</summary>
    public static LoadBalancer RoundRobin() => new RoundRobinBalancer();

    /// <summary>Picks at random, in proportion to the weights.</summary>
    /// <param name="random">The random number generator; null for the shared one.</param>
    public static LoadBalancer Weighted(Random? random = null) => new WeightedBalancer(random ?? Random.Shared);

    /// <summary>Picks the same instance for as long as it is available.</summary>
    /// <param name="random">The random number generator; null for the shared one.</param>
    public static LoadBalancer Sticky(Random? random = null) => new StickyBalancer(random ?? Random.Shared);

    /// <summary>The next instance to use.</summary>
    /// <param name="instances">All instances of the service.</param>
    /// <returns>A healthy instance, or null if there is none.</returns>
    public ServiceInstance? Pick(IReadOnlyList<ServiceInstance> instances)
    {
        ArgumentNullException.ThrowIfNull(instances);
        var healthy = instances.Where(static instance => instance.Healthy).ToArray();
        return healthy.Length == 0 ? null : PickHealthy(healthy);
    }

    private protected abstract ServiceInstance PickHealthy(ServiceInstance[] instances);

    private sealed class RoundRobinBalancer : LoadBalancer
    {
        private int _next = -1;

        private protected override ServiceInstance PickHealthy(ServiceInstance[] instances) =>
            instances[(uint)Interlocked.Increment(ref _next) % (uint)instances.Length];
    }

    private sealed class WeightedBalancer(Random random) : LoadBalancer
    {
        private protected override ServiceInstance PickHealthy(ServiceInstance[] instances)
        {
            var total = instances.Sum(static instance => Math.Max(0, instance.Weight));
            double at;
            lock (random) at = random.NextDouble() * total;
            foreach (var instance in instances)
            {
                at -= Math.Max(0, instance.Weight);
                if (at < 0) return instance;
            }
            // All weigh nothing, or the sum was rounded.
            return instances[^1];
        }
    }

    private sealed class StickyBalancer(Random random) : LoadBalancer
    {
        private string? _id;

        private protected override ServiceInstance PickHealthy(ServiceInstance[] instances)
        {
            lock (random)
            {
                var same = Array.Find(instances, instance => instance.Id == _id);
                same ??= instances[random.Next(instances.Length)];
                _id = same.Id;
                return same;
            }
        }
    }
}
