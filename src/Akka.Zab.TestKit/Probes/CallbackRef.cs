using Akka.Actor;

namespace Akka.Zab.TestKit.Probes;

/// <summary>An actor reference without a mailbox: a message is handled on the sender's stack, so exceptions reach the sender.</summary>
internal sealed class CallbackRef(ActorSystem system, string name, Action<object, IActorRef?> receive) : MinimalActorRef
{
    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    public override ActorPath Path => field ??= Provider.RootPath / name;

    protected override void TellInternal(object message, IActorRef sender) => receive(message, sender);
}
