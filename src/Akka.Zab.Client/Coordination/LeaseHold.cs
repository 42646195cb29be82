using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Coordination;

/// <summary>The hold on a lease's znode, with a delete that cannot affect a later znode of the same name.</summary>
/// <remarks>
/// A delete can depend only on the data version, which is 0 for every lease. But a later znode advances the sequence
/// counter of the parent. So the transaction first creates a sequential sibling and deletes it under the name that the
/// counter had predicted: it fails as a whole if any child was created since the lease was read. That needs nothing from
/// the lease's znode or from its other users, so it also holds against clients of earlier releases.
/// </remarks>
internal sealed class LeaseHold : Hold
{
    private const int MaxAttempts = 32;

    // The deletes of one session take turns, because each would fail the others.
    private static readonly ConditionalWeakTable<ZabClient, SemaphoreSlim> Turns = [];

    private readonly ZabClient _zab;

    public LeaseHold(ZabClient zab, string path, long createdZxid) : base(zab, path, createdZxid) => _zab = zab;

    /// <summary>Deletes the znode that a transaction created.</summary>
    /// <returns>True if it is gone; false if other leases were created during every attempt.</returns>
    /// <exception cref="ZabException">The session has ended, or the servers rejected the request.</exception>
    public static async Task<bool> TryDeleteAsync(ZabClient zab, string path, long createdZxid)
    {
        var turn = Turns.GetValue(zab, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync().ConfigureAwait(false);
        try
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
                if (await AttemptAsync(zab, path, createdZxid).ConfigureAwait(false)) return true;
            return false;
        }
        finally
        {
            turn.Release();
        }
    }

    private protected override async Task ReleaseAsync()
    {
        try
        {
            if (await TryDeleteAsync(_zab, Path, FencingToken).ConfigureAwait(false)) return;
        }
        catch (ZabException)
        {
            // A quota or a full server refuses the sibling, but must not prevent a release.
        }
        await NameHold.DeleteOwnAsync(_zab, Path, FencingToken).ConfigureAwait(false);
    }

    private static async Task<bool> AttemptAsync(ZabClient zab, string path, long createdZxid)
    {
        var folder = path[..path.LastIndexOf('/')];
        // The parent is read first, so its counter is no newer than the lease that is found.
        if (await zab.Unordered.ExistsAsync(folder).ConfigureAwait(false) is not { } parent) return true;
        if ((await zab.Unordered.ExistsAsync(path).ConfigureAwait(false))?.CreatedZxid != createdZxid) return true;
        // The cversion counts creations and deletions, the sequence counter only creations.
        var next = unchecked((uint)(parent.ChildrenVersion + parent.ChildCount)) / 2;
        // No lease has this name: theirs are escaped.
        var sibling = $"{folder}/guard@";
        try
        {
            await zab.Transaction()
                .Create(sibling, null, CreateMode.EphemeralSequential)
                .Delete(string.Create(CultureInfo.InvariantCulture, $"{sibling}{next:D10}"))
                .Delete(path)
                .CommitAsync().ConfigureAwait(false);
            return true;
        }
        catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.ConnectionLoss)
        {
            return false;
        }
    }
}
