using Akka.Zab.Protocol;

namespace Akka.Zab.Simulation.Mutations;

/// <summary>
/// A leader counts the promise of a server that its election excluded, although that server has the better log. The
/// mutation hides from the leader what the server has beyond the winning vote. It does harm only after a rare sequence
/// of elections, so a scenario finds it instead of a seed.
/// </summary>
internal sealed class CountExcludedPromise
{
    private readonly Dictionary<long, Vote> excludedLinks = [];
    private Notification? election;

    public object Alter(object message)
    {
        switch (message)
        {
            case Notification { Excluded.Count: > 0 } notification:
                election = notification;
                break;
            case FollowerInfo info when election is not null && election.Excluded.Contains(info.Server):
                excludedLinks[info.Link] = election.Vote;
                break;
            case AckEpoch ack when excludedLinks.TryGetValue(ack.Link, out var winner)
                && new Vote(0, ack.LastZxid, ack.CurrentEpoch).IsBetterThan(winner):
                return ack with { CurrentEpoch = winner.Epoch, LastZxid = winner.Zxid };
        }

        return message;
    }
}
