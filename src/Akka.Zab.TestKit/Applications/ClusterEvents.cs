using Akka.Actor;
using static Akka.Zab.Client.AkkaLookups.SystemActors;

namespace Akka.Zab.TestKit;

/// <summary>Follows a member's removal from the cluster's state to the actors that route messages.</summary>
internal static class ClusterEvents
{
    /// <summary>
    /// Waits until the events so far are in the mailboxes of the proxies and regions. The state shows a removal
    /// earlier, so a test's next message could still be sent to the lost node.
    /// </summary>
    public static async Task DeliveredAsync(ActorSystem system)
    {
        var guardian = ((ExtendedActorSystem)system).SystemGuardian;
        // The publisher tells the watcher, which tells each region, which then queues its own Terminated message.
        await DrainAsync([guardian.GetChild(ClusterPublisher)]).ConfigureAwait(false);
        await DrainAsync([guardian.GetChild(RemoteWatcher)]).ConfigureAwait(false);
        if (guardian.GetChild(Sharding) is ActorRefWithCell sharding)
            await DrainAsync(sharding.Children).ConfigureAwait(false);

        Task DrainAsync(IEnumerable<IActorRef> actors) => Task.WhenAny(
            system.WhenTerminated,
            Task.WhenAll(actors.OfType<ActorRefWithCell>().Select(
                static actor => actor.Ask<ActorIdentity>(new Identify(null), Timeout.InfiniteTimeSpan))));
    }
}
