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
    private readonly Action _action;

    private AfterMessage(IInternalActorRef actor, Action action) => (_actor, _action) = (actor, action);

    public override ActorPath Path => field ??= _actor.Path / "$after-message";

    public override IActorRefProvider Provider => _actor.Provider;

    public static void Run(ActorCell actor, Action action)
    {
        var self = (IInternalActorRef)actor.Self;
        var watched = new AfterMessage(self, action);
        actor.SendSystemMessage(new Watch(watched, self));
        actor.SendSystemMessage(new Unwatch(watched, self));
    }

    public override void SendSystemMessage(ISystemMessage message)
    {
        if (message is Watch) _action();
    }
}
