using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>Tells a <see cref="SingletonProxy"/> each leader of its election, and each failure to read it.</summary>
internal sealed class LeaderFeed(ZabSessions sessions, string path, ILoggingAdapter log)
{
    /// <summary>Runs until it is cancelled or the sessions are disposed.</summary>
    public Task RunAsync(IActorRef proxy, CancellationToken cancellationToken)
    {
        var policy = new RetryPolicy(RetryScope.All)
        {
            IsFatal = static failure => failure is ObjectDisposedException,
            Observe = failure => proxy.Tell(new SingletonProxy.ReadFailed(failure), ActorRefs.NoSender),
            Report = failure => log.Warning("Could not read the election {0}; retrying: {1}", path, failure.Message),
            ReportsOutages = true,
        };
        return new SessionSource(sessions).RepeatAsync(WatchAsync, policy, cancellationToken);

        async Task WatchAsync(ZabClient zab, CancellationToken stop)
        {
            // The new session's server may be behind the previous one's.
            await zab.SyncAsync(stop).ConfigureAwait(false);
            var leaders = new ElectionQueue(zab.Persistent, path).WatchLeaderAsync(stop);
            await foreach (var leader in leaders.ConfigureAwait(false))
            {
                policy.Reset();
                proxy.Tell(new SingletonProxy.Elected(leader), ActorRefs.NoSender);
            }
        }
    }
}
