using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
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
        IActorRefFactory parent, ZabClient zab, string path, IActorRef candidate, string? id = null) =>
        StartActor(parent, new SessionSource(zab), path, candidate, id);

    /// <summary>
    /// Joins an election on behalf of an actor, and rejoins it in each new session. Leadership never carries over: a
    /// leader whose session ends receives <see cref="LostLeadership"/>, and its next term has a higher fencing token.
    /// </summary>
    /// <remarks>
    /// Failures to reach a server are logged and retried. The candidate receives <see cref="LeadershipOver"/> when the
    /// sessions are disposed, or when the servers refuse its credentials or its lock node.
    /// </remarks>
    /// <param name="parent">The actor system, or the context of the actor that supervises the election actor.</param>
    /// <param name="clients">
    /// Returns a client with a live session: a <see cref="ZabSessions"/>, or in a .NET host <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">A znode used only by this election; created if missing.</param>
    /// <param name="candidate">Your actor. It must be in this actor system, because remote messages can be lost.</param>
    /// <param name="id">The candidate's id, visible to others; null for its actor path.</param>
    /// <returns>
    /// The election actor. It accepts <see cref="Resign"/> and <see cref="StandAgain"/>; stop it to leave the election
    /// permanently.
    /// </returns>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
    public static IActorRef Start(
        IActorRefFactory parent, Func<CancellationToken, ValueTask<ZabClient>> clients, string path, IActorRef candidate,
        string? id = null) =>
        StartActor(parent, new SessionSource(clients), path, candidate, id);

    private static IActorRef StartActor(IActorRefFactory parent, SessionSource source, string path, IActorRef candidate, string? id)
    {
        ArgumentNullException.ThrowIfNull(parent);
        ArgumentNullException.ThrowIfNull(candidate);
        var election = new ZabElection(path, id ?? candidate.Path.ToString(), source);
        return parent.ActorOf(Props.Create(() => new LeadershipActor(election, candidate)));
    }
}
