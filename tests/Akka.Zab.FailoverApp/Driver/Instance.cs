namespace Akka.Zab.FailoverApp;

/// <summary>The lifetime of a singleton or an entity on one node.</summary>
/// <param name="Key">One of the <see cref="ActorKeys"/>.</param>
/// <param name="Node">The number of its node's process.</param>
/// <param name="Token">Its fencing token; 0 without one.</param>
/// <param name="Start">The time of its constructor.</param>
/// <param name="End">The last time at which it could act; <see cref="TimeSpan.MaxValue"/> while it runs.</param>
public sealed record Instance(string Key, int Node, long Token, TimeSpan Start, TimeSpan End)
{
    public bool IsRunning => End == TimeSpan.MaxValue;

    /// <summary>Returns the instances that the events show.</summary>
    public static List<Instance> AllOf(IEnumerable<NodeEvent> events)
    {
        List<Instance> instances = [];
        Dictionary<int, TimeSpan> frozenSince = [];
        foreach (var (at, node, kind, key, token, _) in events)
        {
            switch (kind)
            {
                case EventKind.Started:
                    instances.Add(new(key, node, token, at, TimeSpan.MaxValue));
                    break;
                case EventKind.Stopped:
                    TryEnd(one => (one.Node, one.Key, one.Token) == (node, key, token), at);
                    break;
                case EventKind.Frozen:
                    frozenSince[node] = at;
                    break;
                case EventKind.Resumed:
                    frozenSince.Remove(node);
                    break;
                case EventKind.Exited:
                    // A process that is killed while frozen has not acted since the freeze.
                    while (TryEnd(one => one.Node == node, frozenSince.GetValueOrDefault(node, at))) continue;
                    break;
            }
        }
        return instances;

        bool TryEnd(Func<Instance, bool> matches, TimeSpan end)
        {
            var index = instances.FindIndex(one => one.IsRunning && matches(one));
            if (index >= 0) instances[index] = instances[index] with { End = end };
            return index >= 0;
        }
    }
}
