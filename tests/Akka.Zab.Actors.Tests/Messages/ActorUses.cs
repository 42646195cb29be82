using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>What an actor has to work with.</summary>
/// <param name="Front">The client actor.</param>
/// <param name="Zab">The current client of <paramref name="Sessions"/>.</param>
/// <param name="Sessions">The application's sessions.</param>
/// <param name="Path">A znode that exists, and that no other actor uses.</param>
/// <param name="Zxid">The transaction that created that znode.</param>
internal sealed record ActorTools(
    IActorRef Front, ZabClient Zab, Func<CancellationToken, ValueTask<ZabClient>> Sessions, string Path, long Zxid)
{
    /// <summary>How many znodes an actor that writes creates.</summary>
    public int Writes { get; init; } = ActorUses.Writes;
}

internal enum UseKind
{
    /// <summary>The actor has a lock node or a listing below its znode.</summary>
    Hold,

    /// <summary>The actor receives the changes of its znode.</summary>
    Watch,

    /// <summary>The actor receives the state of its znode.</summary>
    Follow,

    /// <summary>The actor receives the state of the session.</summary>
    State,

    /// <summary>The actor creates children of its znode in <c>PostStop</c>.</summary>
    Write,
}

/// <summary>One way for an actor to hold, watch or write something.</summary>
/// <param name="Kind">Selects the guarantees.</param>
/// <param name="Confirmation">The type of the message that tells the actor that it has begun.</param>
/// <param name="Begin">Runs in the actor's constructor.</param>
/// <param name="Covers">The public types and methods that this use stands for.</param>
internal sealed record ActorUse(
    UseKind Kind, Type Confirmation, Action<IActorContext, ActorTools> Begin, params string[] Covers)
{
    /// <summary>Runs in the actor's <c>PostStop</c>.</summary>
    public Action<ActorTools>? End { get; init; }
}

/// <summary>The rows of <see cref="ActorContractTests"/>.</summary>
internal static class ActorUses
{
    public const int Writes = 100;

    public static IReadOnlyDictionary<string, ActorUse> All { get; } = new Dictionary<string, ActorUse>
    {
        ["election"] = Message<BecomeLeader>(
            UseKind.Hold, static (self, tools) => new JoinElection(tools.Path, self),
            nameof(JoinElection), nameof(LeaveElection), nameof(LostLeadership), nameof(LeadershipOver)),
        ["lock"] = Message<LockAcquired>(
            UseKind.Hold, static (self, tools) => new AcquireLock(tools.Path, self),
            nameof(AcquireLock), nameof(ReleaseLock), nameof(LockUnavailable), nameof(LockReleased), nameof(LockLost)),
        ["shared lock"] = Message<LockAcquired>(
            UseKind.Hold, static (self, tools) => new AcquireLock(tools.Path, self) { Shared = true }),
        ["group"] = Message<GroupJoined>(
            UseKind.Hold, static (self, tools) => new JoinGroup(tools.Path, "a", self) { Data = [1] },
            nameof(JoinGroup), nameof(LeaveGroup)),
        ["followed subtree"] = Message<FollowedState>(
            UseKind.Follow, static (self, tools) => new Follow(tools.Path, self), nameof(Follow), nameof(Unfollow)),
        ["followed leader"] = Message<FollowedLeader>(
            UseKind.Follow, static (self, tools) => new FollowLeader(tools.Path, self), nameof(FollowLeader)),
        ["persistent watch"] = Message<DoneReply>(
            UseKind.Watch, static (_, tools) => new AddWatch(tools.Path, AddWatchMode.Persistent),
            nameof(AddWatch), nameof(RemoveWatches), nameof(CheckWatches), nameof(WatchEventsMissed)),
        ["recursive watch"] = Message<DoneReply>(
            UseKind.Watch, static (_, tools) => new AddWatch(tools.Path, AddWatchMode.PersistentRecursive)),
        ["resumed watch"] = Message<DoneReply>(
            UseKind.Watch, static (_, tools) => new ResumeWatch(tools.Path, AddWatchMode.Persistent, tools.Zxid),
            nameof(ResumeWatch)),
        ["data watch"] = Message<DataReply>(
            UseKind.Watch, static (_, tools) => new GetData(tools.Path, Watch: true), nameof(GetData)),
        ["existence watch"] = Message<StatReply>(
            UseKind.Watch, static (_, tools) => new Exists(tools.Path, Watch: true), nameof(Exists)),
        ["child watch"] = Message<ChildrenReply>(
            UseKind.Watch, static (_, tools) => new GetChildren(tools.Path, Watch: true), nameof(GetChildren)),
        ["client subscription"] = new(UseKind.Watch, typeof(DoneReply), static (actor, tools) =>
        {
            tools.Zab.Subscribe(actor.Self);
            tools.Zab.AddWatchAsync(tools.Path).PipeTo(actor.Self, success: static () => DoneReply.Instance);
        }, "ZabClient.Subscribe(IActorRef)"),
        ["session subscription"] = Message<ConnectionStateChanged>(
            UseKind.State, static (self, _) => new SubscribeToSession(self),
            nameof(SubscribeToSession), nameof(UnsubscribeFromSession)),
        ["writes by message"] = Write(static (tools, create) => tools.Front.Tell(create, ActorRefs.NoSender)),
        ["correlated writes"] = Write(
            static (tools, create) => tools.Front.Tell(new CorrelatedRequest("id", create), ActorRefs.NoSender),
            nameof(CorrelatedRequest), nameof(CorrelatedReply)),
        ["writes by client"] = Write(static (tools, create) => _ = tools.Zab.MultiAsync([create])),
    };

    private static ActorUse Message<TConfirmation>(
        UseKind kind, Func<IActorRef, ActorTools, object> message, params string[] covers) => new(
        kind, typeof(TConfirmation),
        (actor, tools) => tools.Front.Tell(message(actor.Self, tools), actor.Self), covers);

    private static ActorUse Write(Action<ActorTools, Create> send, params string[] covers) =>
        new(UseKind.Write, typeof(Done), static (actor, _) => actor.Self.Tell(Done.Instance), covers)
        {
            End = tools =>
            {
                for (var i = 0; i < tools.Writes; i++)
                    send(tools, new Create($"{tools.Path}/", [], Acl.Open, CreateMode.PersistentSequential));
            },
        };
}
