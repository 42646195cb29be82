namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A hold on a znode whose name the caller chose, and which other clients may use before and after it. Releasing
/// deletes only the znode that this hold created, never a later one with the same name.
/// </summary>
/// <remarks>
/// A delete can be conditional on the data version, but not on the creating transaction. The release therefore first
/// checks the creating transaction in the latest state, then deletes with the version it found. A successor's znode
/// could be deleted by mistake only if a third party deleted this one, and the successor created its own, between those
/// two steps.
/// </remarks>
public sealed class NameHold : Hold
{
    private readonly ZabClient _zab;

    internal NameHold(ZabClient zab, string path, long fencingToken) : base(zab, path, fencingToken) => _zab = zab;

    /// <summary>The name: the last component of <see cref="Hold.Path"/>.</summary>
    public string Name => Path[(Path.LastIndexOf('/') + 1)..];

    private protected override Task ReleaseAsync() => new OwnedZnode(_zab, Path, FencingToken).DeleteAsync();

    /// <summary>Takes a name.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode that is called so.</param>
    /// <param name="data">Its data.</param>
    /// <param name="cancellation">Stops the waiting; what is taken meanwhile is let go of again.</param>
    /// <param name="parents">What to do about missing znodes above it.</param>
    /// <exception cref="NodeExistsException">Somebody has it.</exception>
    internal static async Task<NameHold> TakeAsync(
        ZabClient zab, string path, byte[] data, CancellationToken cancellation,
        MissingParents parents = MissingParents.CreateContainers)
    {
        var created = await OwnedZnode.CreateAsync(zab, path, data, parents, cancellation).ConfigureAwait(false);
        await new OwnedZnode(zab, path, created).ConfirmAsync(cancellation).ConfigureAwait(false);
        return new NameHold(zab, path, created);
    }
}
