namespace Akka.Zab.FailoverApp;

/// <summary>Checks that a replaced singleton or entity does nothing more.</summary>
public static class LateWork
{
    /// <summary>Returns the jobs that an instance has begun after the start of one with a higher token.</summary>
    /// <remarks>A freeze excuses one job: it can fall between taking the message and reading the clock.</remarks>
    public static List<NodeEvent> FindJobs(IReadOnlyList<NodeEvent> events)
    {
        var starts = events.Where(static one => one.Kind == EventKind.Started).ToLookup(static one => one.Key);
        NodeEvent[] freezes = [.. events.Where(static one => one.Kind == EventKind.Frozen)];
        return
        [
            .. from job in events
               where job.Kind == EventKind.Handled
               where starts[job.Key].Any(start => start.Value > job.Value && start.At < job.At)
               group job by (job.Node, job.Key, job.Value) into late
               let wasFrozen = freezes.Any(freeze => freeze.Node == late.Key.Node && freeze.At < late.First().At)
               from job in late.Skip(wasFrozen ? 1 : 0)
               select job,
        ];
    }

    /// <summary>Returns the acknowledged events that an instance with a higher token has not recovered.</summary>
    /// <param name="events">The events of all nodes. Those of each node are in their order.</param>
    public static List<NodeEvent> FindMissingEvents(IReadOnlyList<NodeEvent> events)
    {
        Dictionary<(int Node, string Key), long> tokens = [];
        List<(NodeEvent Event, long Token)> recoveries = [], acknowledgements = [];
        foreach (var one in events)
        {
            if (one.Kind == EventKind.Started) tokens[(one.Node, one.Key)] = one.Value;
            else if (one.Kind == EventKind.Recovered) recoveries.Add((one, tokens[(one.Node, one.Key)]));
            else if (one.Kind == EventKind.Acknowledged) acknowledgements.Add((one, tokens[(one.Node, one.Key)]));
        }
        return
        [
            .. from stored in acknowledgements
               where recoveries.Exists(later => later.Event.Key == stored.Event.Key
                   && later.Token > stored.Token && later.Event.Value < stored.Event.Value)
               select stored.Event,
        ];
    }
}
