using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Locks;
using Akka.Zab.Pages.Tests.Ensemble;

namespace Akka.Zab.Pages.Tests.Locks;

/// <summary>Builds wait queues for tests.</summary>
internal static class Queues
{
    /// <summary>A contender whose session id is the first letter of its name, created some seconds after noon.</summary>
    public static Contender One(string client, int sequence, string kind = LockRules.Exclusive, int second = 0) =>
        new(new WaitNode($"{client}-{sequence}", kind, sequence), client[0], client, States.Noon.AddSeconds(second));

    /// <summary>A lock with these clients in their order.</summary>
    public static WaitQueue Lock(string name, params (string Client, int Second)[] queue) => WaitQueue.Of(
        $"/locks/{name}", RecipeKind.Lock, queue.Select(static (one, sequence) => One(one.Client, sequence, second: one.Second)));
}
