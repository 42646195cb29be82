using System.Collections.Concurrent;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>Records the instances of singletons and entities on all hosts, and every overlap. Thread-safe.</summary>
internal sealed class Instances
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Instance> _latest = [];
    private readonly HashSet<Instance> _running = [];

    public ConcurrentQueue<string> Overlaps { get; } = [];

    /// <summary>Returns the running instance of a name; null if there is none.</summary>
    public Instance? this[string name]
    {
        get
        {
            lock (_lock) return _running.FirstOrDefault(one => one.Name == name);
        }
    }

    public void Started(Instance instance)
    {
        lock (_lock)
        {
            if (_latest.GetValueOrDefault(instance.Name) is { } last)
            {
                if (_running.Contains(last)) Overlaps.Enqueue($"{instance} has started beside {last}.");
                if (last.Host != instance.Host && last.Token >= instance.Token)
                    Overlaps.Enqueue($"{instance} has no higher token than {last}.");
            }
            _latest[instance.Name] = instance;
            _running.Add(instance);
        }
    }

    public void Worked(Instance instance)
    {
        lock (_lock)
        {
            if (_latest[instance.Name] != instance) Overlaps.Enqueue($"{instance} has worked beside its successor.");
        }
    }

    public void Stopped(Instance instance)
    {
        lock (_lock) _running.Remove(instance);
    }
}

/// <summary>One life of a singleton or entity.</summary>
/// <param name="Name">The singleton's name, or the entity's id.</param>
/// <param name="Host">The number of its host, in the order of their starts.</param>
/// <param name="Token">Its fencing token.</param>
internal sealed record Instance(string Name, int Host, long Token);
