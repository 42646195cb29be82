using Akka.Actor;
using Akka.Actor.Internal;

namespace Akka.Zab.Client.Actors;

internal static class CurrentActor
{
    /// <summary>The actor whose code this thread runs, or null.</summary>
    public static ActorCell? Cell =>
        InternalCurrentActorCellKeeper.Current is { } cell && !IsTestActor(cell) ? cell : null;

    // Akka.TestKit makes its test actor the current one on a test's thread, and leaves it there after the test.
    private static bool IsTestActor(ActorCell cell) =>
        cell.Dispatcher.GetType().FullName == AkkaLookups.Names.TestDispatcher
        && cell.Self.Path.Elements is ["system", _];
}
