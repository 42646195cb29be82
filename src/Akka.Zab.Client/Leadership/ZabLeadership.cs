using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>
/// Leader election for actors. Runs for election on behalf of your actor, and sends it alternating
/// <see cref="BecomeLeader"/> and <see cref="LostLeadership"/> messages. Each pair has its own fencing token.
/// </summary>
/// <remarks>
/// After <see cref="LostLeadership"/> the candidate rejoins automatically, with a new token, unless it has sent
/// <see cref="Resign"/>. Leadership is released when your actor terminates. The protocol is that of
/// <see cref="ZabElection"/>, so both can take part in the same election.
/// <para>
/// <see cref="LostLeadership"/> reaches your actor's mailbox without the thread pool. Akka.NET's default dispatcher needs
/// the pool to deliver it, so give an actor that must react while the pool is starved a pinned dispatcher.
/// </para>
/// </remarks>
public static class ZabLeadership
{
    /// <summary>Joins an election on behalf of an actor.</summary>
    /// <param name="parent">The actor system, or the context of the actor that supervises the election actor.</param>
    /// <param name="zab">
    /// The client. When its session ends, the candidate receives <see cref="LeadershipOver"/>.
    /// </param>
    /// <param name="path">A znode used only by this election; created if missing.</param>
    /// <param name="candidate">
    /// Your actor. It must be in this actor system, because remote messages can be lost.
    /// </param>
    /// <param name="id">The candidate's id, visible to others; null for its actor path.</param>
    /// <returns>
    /// The election actor. It accepts <see cref="Resign"/> and <see cref="StandAgain"/>; stop it to leave the election
    /// permanently.
    /// </returns>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public static IActorRef Start(
        IActorRefFactory parent, ZabClient zab, string path, IActorRef candidate, string? id = null)
    {
        ArgumentNullException.ThrowIfNull(parent);
        ArgumentNullException.ThrowIfNull(zab);
        ArgumentNullException.ThrowIfNull(candidate);
        var election = new ZabElection(zab, path, id ?? candidate.Path.ToString());
        Func<CancellationToken, Task<ILead>> stand =
            async cancellation => await election.LeadAsync(cancellation).ConfigureAwait(false);
        return parent.ActorOf(Props.Create(() => new LeadershipActor(path, candidate, stand)));
    }
}
