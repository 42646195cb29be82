using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>Tells a <see cref="SingletonProxy"/> each leader of its election, and each failure to read it.</summary>
internal sealed class LeaderFeed(ZabSessions sessions, string path, ILoggingAdapter log)
{
    /// <summary>Runs until it is cancelled or the sessions are disposed.</summary>
    public async Task RunAsync(IActorRef proxy, CancellationToken cancellationToken)
    {
        var policy = new FollowPolicy(FollowScope.Copy, FollowScope.Copy)
        {
            Observe = failure => proxy.Tell(new SingletonProxy.ReadFailed(failure), ActorRefs.NoSender),
            Report = failure => log.Warning("Could not read the election {0}; retrying: {1}", path, failure.Message),
            ReportsOutages = true,
        };
        var leaders = new SessionSource(sessions).FollowAsync(ElectionQueue.Leaders(path), policy, cancellationToken);
        await foreach (var leader in leaders.ConfigureAwait(false))
            proxy.Tell(new SingletonProxy.Elected(leader), ActorRefs.NoSender);
    }
}
