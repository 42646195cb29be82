using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>The recipes that queue, by name.</summary>
internal static class LockRecipes
{
    /// <summary>The znode that holds a recipe's lock nodes.</summary>
    public static string NodesOf(string recipe, string path) => recipe == "semaphore" ? path + "/given" : path;

    /// <summary>A recipe whose hold keeps this one waiting.</summary>
    public static string BlockerOf(string recipe) => recipe == "semaphore" ? recipe : "write";

    /// <summary>Acquires with a timeout. Recipes without one wait until they are cancelled.</summary>
    public static async Task<IAsyncDisposable?> TryAsync(
        ZabClient zab, string recipe, string path, TimeSpan timeout, CancellationToken cancellationToken, TimeProvider? time = null) =>
        recipe switch
        {
            "mutex" => await new ZabMutex(zab, path, time: time).TryAcquireAsync(timeout, cancellationToken),
            "reentrant" => await new ZabMutex(zab, path, reentrant: true, time).TryAcquireAsync(timeout, cancellationToken),
            "read" => await new ZabSharedLock(zab, path, time).TryAcquireSharedAsync(timeout, cancellationToken),
            "write" => await new ZabSharedLock(zab, path, time).TryAcquireExclusiveAsync(timeout, cancellationToken),
            "semaphore" => await new ZabSemaphore(zab, path, 1, time).TryAcquireAsync(timeout, cancellationToken),
            "multi" => await new ZabMultiLock(zab, ["/first", path], time).TryAcquireAsync(timeout, cancellationToken),
            "upgradeable" => await new ZabSharedLock(zab, path).AcquireUpgradeableAsync(cancellationToken),
            "election" => await new ZabElection(zab, path, "candidate").LeadAsync(cancellationToken),
            _ => throw new ArgumentException($"Unknown recipe {recipe}.", nameof(recipe)),
        };

    /// <summary>Acquires without a timeout.</summary>
    public static async Task<IAsyncDisposable> AcquireAsync(
        ZabClient zab, string recipe, string path, CancellationToken cancellationToken) =>
        (await TryAsync(zab, recipe, path, Timeout.InfiniteTimeSpan, cancellationToken))!;
}
