namespace Akka.Zab.FailoverApp;

/// <summary>The fault of one node, as the other nodes' requests show it.</summary>
/// <param name="Began">The time of the fault.</param>
/// <param name="Node">The number of the faulty node's process.</param>
/// <param name="Survivors">The numbers of the other nodes' processes.</param>
/// <param name="Keys">The actors that ran on the faulty node.</param>
public sealed record Outage(TimeSpan Began, int Node, IReadOnlyList<int> Survivors, IReadOnlyList<string> Keys)
{
    /// <summary>
    /// Returns the time until every survivor had an answer from another node for each of the keys; null while one is
    /// missing, and without keys.
    /// </summary>
    public TimeSpan? DurationOf(IReadOnlyList<string> keys, IEnumerable<NodeEvent> events)
    {
        var firstAnswers = OfSurvivors(events, EventKind.Answered, keys)
            .Where(answer => answer.At > Began && answer.By != Node)
            .GroupBy(answer => (answer.Node, answer.Key), (_, answers) => answers.Min(answer => answer.At)).ToList();
        return keys.Count > 0 && firstAnswers.Count == keys.Count * Survivors.Count ? firstAnswers.Max() - Began : null;
    }

    /// <summary>
    /// Returns how long each request to the keys has waited, of those that the survivors sent from the fault until
    /// the given time. An unanswered request has null.
    /// </summary>
    public List<TimeSpan?> WaitsOf(IReadOnlyList<string> keys, TimeSpan until, IReadOnlyList<NodeEvent> events)
    {
        var answers = OfSurvivors(events, EventKind.Answered, keys)
            .ToLookup(answer => (answer.Node, answer.Key, answer.Value));
        return
        [
            .. from sent in OfSurvivors(events, EventKind.Sent, keys)
               where Began <= sent.At && sent.At <= until
               select answers[(sent.Node, sent.Key, sent.Value)].FirstOrDefault()?.At - sent.At,
        ];
    }

    private IEnumerable<NodeEvent> OfSurvivors(
        IEnumerable<NodeEvent> events, EventKind kind, IReadOnlyList<string> keys) =>
        events.Where(one => one.Kind == kind && Survivors.Contains(one.Node) && keys.Contains(one.Key));
}
