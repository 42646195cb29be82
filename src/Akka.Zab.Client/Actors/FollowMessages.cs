using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Follows a znode and its descendants. The follower receives a <see cref="FollowedState"/> with the current state, and
/// another after each change, across outages and expiries. A different sender receives only the first one.
/// </summary>
/// <remarks>
/// <para>
/// The states are those of a <see cref="ZnodeCache"/>, which the followers of one path share. So a state can lag behind
/// the actor's own writes, and is the last known one during an outage. Unreadable descendants are omitted. A change
/// of their ACLs shows when the subtree is read again: every 10 s, or less often if it is large.
/// </para>
/// <para>
/// The next state is sent when the actor has handled the previous message, so a slow actor skips states. An actor that
/// stashes or ignores its states without reading them receives about one a second. A bounded mailbox can drop a state.
/// </para>
/// <para>
/// A repeated request delivers the current state again, up to 1 s after the previous message, so that an actor which
/// fails at that state does not spin. A new state is not delayed.
/// </para>
/// <para>
/// A <see cref="Status.Failure"/> whose state is this request ends it: the first state may not be read, or the client
/// actor has stopped. An invalid path fails only to the sender. Once a path has been read, a denying ACL or refused
/// credentials are logged and retried, and its followers keep the last state.
/// </para>
/// </remarks>
/// <param name="Path">The root of the subtree, which need not exist. All of it is kept in memory.</param>
/// <param name="Follower">A local actor. It follows until it stops, or sends <see cref="Unfollow"/>.</param>
public sealed record Follow(string Path, IActorRef Follower);

/// <summary>
/// Follows the leader of an election, without being a candidate. The follower receives a <see cref="FollowedLeader"/>
/// now, and another for each new leader. Delivery, repeats and failures are as for <see cref="Follow"/>, except that
/// stashing does not slow the messages down.
/// </summary>
/// <param name="Path">The election's znode, which need not exist.</param>
/// <param name="Follower">A local actor. It follows until it stops, or sends <see cref="Unfollow"/>.</param>
public sealed record FollowLeader(string Path, IActorRef Follower);

/// <summary>
/// The leader of a followed election. It can be outdated, so a candidate acts on
/// <see cref="Leadership.BecomeLeader"/> instead.
/// </summary>
/// <param name="Path">The election's znode.</param>
/// <param name="Leader">The leader's id and fencing token; null while there is no candidate.</param>
public sealed record FollowedLeader(string Path, Candidate? Leader);

/// <summary>
/// Ends a <see cref="Follow"/> or <see cref="FollowLeader"/>, if there is one. Answered by <see cref="DoneReply"/>,
/// after which no further state is sent. Following the path again starts at least 500 ms after the last state.
/// </summary>
/// <param name="Path">The followed path.</param>
/// <param name="Follower">The follower.</param>
public sealed record Unfollow(string Path, IActorRef Follower);
