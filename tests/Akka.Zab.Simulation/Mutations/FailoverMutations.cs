using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.RealClients;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;
using Heartbeat = Akka.Zab.Protocol.Heartbeat;

namespace Akka.Zab.Simulation.Mutations;

/// <summary>Breaks a rule that keeps a healthy quorum serving, or a session's requests in order.</summary>
internal sealed class FailoverMutation(string name, string invariant, Action<World> apply, bool isLasting = true)
    : Mutation
{
    public static IEnumerable<Mutation> Kinds =>
    [
        new FailoverMutation("suspect a leader only after sync-limit", "Progress", SuspectLate),
        new FailoverMutation("confirm no suspicion", "Failover", ConfirmNothing),
        new FailoverMutation("depose a leader without a quorum", "Stability", DeposeAlone),
        new FailoverMutation("claim to hear every learner", "CutOff", ClaimToHear),
        new FailoverMutation("a cut-off follower keeps serving", "SessionSurvival", KeepFollowing),
        new FailoverMutation("a cut-off leader keeps serving", "SessionSurvival", KeepLeading),
        new FailoverMutation("count the hold from the suspension", "HoldLimit", HoldFromSuspension),
        new FailoverMutation("a leader ignores its stalled journal", "Progress", IgnoreJournal(whileServing: true)),
        new FailoverMutation("a candidate ignores its stalled journal", "Progress", IgnoreJournal(whileServing: false)),
        new FailoverMutation("never back off", "DeadSession", NeverBackOff, isLasting: false),
        new FailoverMutation("a follower's own refusal overtakes writes", "CallOrder", RefuseAtOnce, isLasting: false),
        new FailoverMutation("a refused sync releases a barrier", "CallOrder", ReleaseBarrier, isLasting: false),
    ];

    public override string Name => name;

    public override string Invariant => invariant;

    public override bool NeedsLastingFaults => isLasting;

    public override void Apply(World world) => apply(world);

    private static void SuspectLate(World world) => AlterHeartbeats(
        world, static heartbeat => heartbeat with { SuspectAfterMs = 10_000, DeposeAfterMs = 10_000 });

    private static void NeverBackOff(World world) =>
        AlterHeartbeats(world, static heartbeat => heartbeat with { DeposeAfterMs = heartbeat.SuspectAfterMs });

    private static void ClaimToHear(World world) =>
        AlterHeartbeats(world, static heartbeat => heartbeat with { Hears = true });

    private static void AlterHeartbeats(World world, Func<Heartbeat, Heartbeat> alter) => world.Network.Alter =
        wire => wire.Message is Heartbeat heartbeat ? wire with { Message = alter(heartbeat) } : wire;

    private static void ConfirmNothing(World world) =>
        world.Network.Alter = static wire => wire.Message is Notification { Suspects: true } ? null : wire;

    private static void DeposeAlone(World world) => world.Network.Alter = static wire =>
        wire.Message is Notification { Suspects: true } suspicion
            ? wire with { Message = new ServerUnreachable(suspicion.Vote.Leader) }
            : wire;

    private static void KeepFollowing(World world) => world.Network.OnSent = wire =>
    {
        if (wire.Message is Heartbeat heartbeat && IsCutOff(world, wire.To))
            TellSoon(world, wire.To, heartbeat with { Hears = true });
    };

    private static void KeepLeading(World world) => world.Network.OnSent = wire =>
    {
        if (wire.Message is Heartbeat heartbeat && IsCutOff(world, wire.From))
            TellSoon(world, wire.From, new HeartbeatReply(heartbeat.Link, HeartbeatReply.Unasked, 0));
    };

    private static void HoldFromSuspension(World world) => world.AlterLocal = static (_, message) =>
        message is Tapped { Message: SessionSuspended } tapped
            ? tapped with { Message = new SessionSuspended() }
            : message;

    private static Action<World> IgnoreJournal(bool whileServing) => world => world.Network.OnSent = wire =>
    {
        if (wire.From.Serves == whileServing && wire.From.Peer is { History: var history })
            history.Health.Durable(history.Issued);
    };

    private static void RefuseAtOnce(World world) => world.AlterLocal = static (server, message) =>
    {
        if (message is not SubmitWrites submitted || !server.Serves || server.Leads)
            return message;
        var oversized = submitted.Writes
            .Where(static write => PendingWrites.SizeOf(write.Operation) > RealClient.MaxTransactionBytes).ToArray();
        var refusal = new ErrorReply(ZabError.MarshallingError);
        var answers = oversized.Select(write => new Answer(submitted.SessionId, write.RequestId, 0, refusal));
        server.ReplicaRef.Tell(new DeliverAnswers([.. answers]), ActorRefs.NoSender);
        return submitted with { Writes = [.. submitted.Writes.Except(oversized)] };
    };

    private static void ReleaseBarrier(World world) => world.Network.OnSent = static wire =>
    {
        if (wire is not { Message: ForwardAnswers answers, From.Peer.Role: Leading leading })
            return;
        foreach (var (session, reply) in AnswerCodec.Decode(answers.Bytes, static (id, _, _, reply) => (id, reply)))
        {
            if (reply is ErrorReply { Error: ZabError.SessionMoved })
                BatcherOf(leading).Pending.SyncIsAnswered(session);
        }
    };

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "batcher")]
    private static extern ref WriteBatcher BatcherOf(Leading leading);

    private static bool IsCutOff(World world, Server server) =>
        world.Servers.All(other => other == server || world.Network.IsCut(other, server));

    private static void TellSoon(World world, Server server, object message) => world.After(1, () =>
    {
        if (server.IsReachable)
            server.PeerRef.Tell(message, ActorRefs.NoSender);
    });
}
