namespace Akka.Zab.Pages.Ensemble;

/// <summary>An entry in the console's event list.</summary>
/// <param name="At">The time at which the event was observed.</param>
/// <param name="What">The main part of the sentence.</param>
/// <param name="More">The rest of the sentence.</param>
/// <param name="IsMajor">True if the leader changed, or writes stopped or resumed.</param>
internal sealed record EnsembleEvent(DateTimeOffset At, string What, string More = "", bool IsMajor = false)
{
    /// <summary>Derives the events between two polls, oldest first.</summary>
    /// <param name="before">The earlier state.</param>
    /// <param name="now">The later state.</param>
    /// <param name="lastLeader">The last known leader; 0 for none.</param>
    /// <param name="election">The duration of the election in between; null if there was none.</param>
    public static IEnumerable<EnsembleEvent> Between(EnsembleState before, EnsembleState now, int lastLeader, TimeSpan? election)
    {
        var lost = now.Down.Except(before.Down).Where(server => before.Servers.Any(known => known.Id == server)).ToList();
        var back = before.Down.Except(now.Down).Where(server => now.Servers.Any(known => known.Id == server));
        // A joining server learns of all members at once, which is not an event.
        if (before.Servers.Length > 0)
        {
            foreach (var server in Ids(now).Except(Ids(before))) yield return new EnsembleEvent(now.At, $"Server {server} was added.");
            foreach (var server in Ids(before).Except(Ids(now))) yield return new EnsembleEvent(now.At, $"Server {server} was removed.");
        }
        if (now.Leader != 0 && lastLeader != 0 && now.Leader != lastLeader)
        {
            var within = election is { } length ? $" after an election of {Display.Duration(length)}" : "";
            var error = now.Down.Contains(lastLeader) ? $": server {lastLeader} was lost" : "";
            lost.Remove(lastLeader);
            yield return new EnsembleEvent(now.At, $"Server {now.Leader} became the leader{within}", $", epoch {now.Epoch}{error}.", IsMajor: true);
        }
        else if (now.Leader != 0 && before.HasNoQuorum)
        {
            yield return new EnsembleEvent(now.At, "Writes resumed", $", epoch {now.Epoch}: server {now.Leader} leads.", IsMajor: true);
        }
        foreach (var server in back) yield return new EnsembleEvent(now.At, $"Server {server} is back.");
        foreach (var server in lost)
        {
            var isLeader = server == lastLeader;
            // A lost leader is reported together with its successor.
            if (isLeader && !now.HasNoQuorum) continue;
            yield return new EnsembleEvent(now.At, isLeader ? $"Server {server}, the leader, was lost." : $"Server {server} was lost.");
        }
        if (now.HasNoQuorum && !before.HasNoQuorum)
            yield return new EnsembleEvent(now.At, "Writes have stopped", $": {now.Up} of {now.Servers.Length} servers are left.", IsMajor: true);
    }

    static IEnumerable<int> Ids(EnsembleState state) => state.Servers.Select(static server => server.Id);
}
