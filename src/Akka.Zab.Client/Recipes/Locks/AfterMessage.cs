using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Runs an action on an actor's thread directly after its current message, unless the actor has stopped. System
/// messages make the actor watch this reference briefly. A task of its scheduler would clear the failed message that
/// <c>PreRestart</c> receives.
/// </summary>
internal sealed class AfterMessage : MinimalActorRef
{
    private readonly IInternalActorRef _actor;
    private Action? _action;

    private AfterMessage(IInternalActorRef actor) => _actor = actor;

    public override ActorPath Path => field ??= _actor.Path / "$after-message";

    public override IActorRefProvider Provider => _actor.Provider;

    public static void Run(ActorCell actor, Action action)
    {
        var self = (IInternalActorRef)actor.Self;
        var watched = new AfterMessage(self);
        actor.SendSystemMessage(new Watch(watched, self));
        actor.SendSystemMessage(new Unwatch(watched, self));
        // TestActorRef.Receive calls a handler outside its mailbox, so both messages are handled before it has ended.
        watched._action = action;
    }

    public override void SendSystemMessage(ISystemMessage message)
    {
        if (message is Watch) _action?.Invoke();
    }
}
