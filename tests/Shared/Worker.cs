using Akka.Actor;

namespace Akka.Zab.Testing;

/// <summary>Runs the actions that it receives, throws exceptions, and passes other messages on.</summary>
internal sealed class Worker(Action<IActorContext>? started, IActorRef? told, Action? stopped) : UntypedActor
{
    /// <summary>Each has its own thread, so that it can block without starving the pool.</summary>
    public static Props Of(Action<IActorContext>? started = null, IActorRef? told = null, Action? stopped = null) =>
        Props.Create(() => new Worker(started, told, stopped)).WithDispatcher("akka.io.pinned-dispatcher");

    public static void Run(IActorRef actor, Action<IActorContext> action) => actor.Tell(action, ActorRefs.NoSender);

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Restart);

    protected override void PreStart() => started?.Invoke(Context);

    protected override void PostStop() => stopped?.Invoke();

    protected override void OnReceive(object message)
    {
        if (message is Exception failure) throw failure;
        if (message is Action<IActorContext> action) action(Context);
        else told?.Tell((message, Sender));
    }
}
