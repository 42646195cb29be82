using Akka.Actor;

namespace Akka.Zab.Sessions;

/// <summary>
/// Creates an actor from a delegate. Akka.NET's default uses an expression and reflection, which is slow when thousands
/// of clients connect at once.
/// </summary>
internal sealed class ActorMaker(Type type, Func<ActorBase> make) : IIndirectActorProducer
{
    public Type ActorType => type;

    public ActorBase Produce() => make();

    public void Release(ActorBase actor)
    {
        // The producer holds no resources for the actor.
    }

    public static Props Props<T>(Func<T> make)
        where T : ActorBase => Actor.Props.CreateBy(new ActorMaker(typeof(T), make));
}
