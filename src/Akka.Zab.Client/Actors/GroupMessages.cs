using Akka.Actor;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Lists an actor in a group, which is that of <see cref="Recipes.ZabGroup"/>. Answered by <see cref="GroupJoined"/> or
/// a failure; the member receives the answer, too. To change the data, send the request again. To list the members,
/// <see cref="Follow"/> the group's path.
/// </summary>
/// <remarks>
/// <para>
/// The listing is a <see cref="Recipes.ZabPresence"/>, so it returns after an expiry or a deletion. Followers see it
/// missing meanwhile, also briefly after an outage in which the client has replaced its session. While the name is
/// taken, as by the previous run of a crashed process, the request waits. The member is not told when its listing is
/// missing, so use <see cref="AcquireLock"/> for a name that two actors must never use at once.
/// </para>
/// <para>
/// Requests that arrive during a write get one answer, and only the last one's data is written. If the servers refuse
/// new data, the listing keeps its previous data. Any other failure, such as a refused create, ends the listing.
/// </para>
/// </remarks>
/// <param name="Path">A znode used only by this group; created if missing.</param>
/// <param name="Name">The member's name: one component of a path, other than <c>zab-keep</c>.</param>
/// <param name="Member">A local actor. It leaves the group when it stops.</param>
public sealed record JoinGroup(string Path, string Name, IActorRef Member)
{
    /// <summary>The member's data, such as its address. Default null: none.</summary>
    public byte[]? Data { get; init; }

    /// <inheritdoc/>
    public bool Equals(JoinGroup? other) => other is not null && (Path, Name) == (other.Path, other.Name)
        && Equals(Member, other.Member) && MessageValue.AreEqual(Data, other.Data);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Path, Name, Member, MessageValue.HashOf(Data));

    /// <inheritdoc/>
    public override string ToString() =>
        new MessageLine(nameof(JoinGroup)).Add(Path).Add(Name).Add(Member).Add(Data).ToString();
}

/// <summary>The member is listed with the data of its <see cref="JoinGroup"/>.</summary>
/// <param name="Path">The group's znode.</param>
/// <param name="Name">The member's name.</param>
public sealed record GroupJoined(string Path, string Name);

/// <summary>Leaves a group. Answered by <see cref="DoneReply"/>, also if the actor was no member.</summary>
/// <remarks>A <c>JoinGroup</c> that still waits fails with <c>OperationCanceledException</c>.</remarks>
/// <param name="Path">The group's znode.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Member">The actor named in <see cref="JoinGroup"/>.</param>
public sealed record LeaveGroup(string Path, string Name, IActorRef Member);
