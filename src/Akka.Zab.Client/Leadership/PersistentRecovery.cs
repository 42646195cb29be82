using Akka.Actor;
using Akka.Pattern;
using static Akka.Zab.Client.AkkaLookups.Persistence;

namespace Akka.Zab.Client.Leadership;

/// <summary>Observes the recovery of a persistent actor, without sending it a message.</summary>
/// <remarks>This assembly does not reference Akka.Persistence, so it calls that package's public API by name.</remarks>
internal static class PersistentRecovery
{
    /// <summary>True for a persistent actor that has not recovered, and for its backoff supervisor.</summary>
    public static bool IsPending(IActorRef actor)
    {
        if (actor is not ActorRefWithCell { Underlying: ActorCell cell }) return false;
        return AkkaLookups.Instance.GetValue(cell) switch
        {
            // The supervisor has no child between two attempts.
            BackoffSupervisorBase => IsPersistent(cell.Props) && cell.GetChildren().All(IsPending),
            // The constructor is running, or the actor has stopped.
            null => true,
            var instance => IsRecovering?.DeclaringType!.IsInstanceOfType(instance) == true
                && IsRecovering.GetValue(instance) is true,
        };
    }

    // A supervisor is given the props of its child.
    private static bool IsPersistent(Props props) =>
        props.Type.IsAssignableTo(IsRecovering?.DeclaringType) || props.Arguments.OfType<Props>().Any(IsPersistent);
}
