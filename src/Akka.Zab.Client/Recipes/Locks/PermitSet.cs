namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A znode whose children are the permits of a semaphore. A client adds its own, and holds it once fewer than the
/// limit are older.
/// </summary>
/// <param name="zab">The client.</param>
/// <param name="path">The parent of the permits.</param>
/// <param name="permits">How many may be held.</param>
/// <param name="parse">Recognises the permits among the children.</param>
internal sealed class PermitSet(ZabClient zab, string path, int permits, Func<string, WaitNode?> parse)
{
    public WaitingLine Nodes { get; } = new(zab, path, parse);

    /// <summary>Reads the permits. The oldest one that states their number decides it, so that a newcomer cannot fail others.</summary>
    /// <exception cref="InvalidOperationException">The holders use another number of permits.</exception>
    public async Task<List<WaitNode>> ReadAsync(CancellationToken cancellationToken, bool watch = false)
    {
        var nodes = await Nodes.ReadAsync(cancellationToken, watch).ConfigureAwait(false);
        var stated = nodes.Select(NodeTags.PermitsOf).FirstOrDefault(static count => count is not null) ?? permits;
        return stated == permits
            ? nodes
            : throw new InvalidOperationException(
                $"{path}: The semaphore is held with a permit count of {stated}, but this client uses {permits}. "
                + "Use the same count everywhere, or change it while no permit is held.");
    }

    /// <summary>Adds a permit and waits until it is held. No node is left behind unless it returns one.</summary>
    /// <param name="id">The id in the node's name.</param>
    /// <param name="deadline">Ends the wait.</param>
    /// <param name="wait">False to give up at once. A waiter and an older one of Curator could deadlock.</param>
    public async Task<Turn?> TakeAsync(string id, Deadline deadline, bool wait = true)
    {
        var permit = await Nodes.JoinAsync(LockRules.Shared, NodeTags.Permit(permits), [], deadline.Token, id).ConfigureAwait(false);
        try
        {
            if (await WaitAsync(permit.WaitNode, deadline, wait).ConfigureAwait(false)) return permit;
        }
        catch
        {
            zab.Session.CleanUp(Nodes.LeaveAsync(permit.WaitNode));
            throw;
        }
        await deadline.FinishAsync(Nodes.LeaveAsync(permit.WaitNode)).ConfigureAwait(false);
        return null;
    }

    private async Task<bool> WaitAsync(WaitNode permit, Deadline deadline, bool wait)
    {
        // The parent is often deleted between two holders. Its first child has none before it, so no listing is needed.
        if (!wait && permit.Sequence == 0) return true;
        using var listener = zab.Hub.Listen(path);
        // The listing after an event usually ends the wait, so it sets no watch that would have to be removed.
        for (var watch = true; ; watch = !watch)
        {
            var isLast = !wait || deadline.IsExpired;
            var nodes = await ReadAsync(deadline.Token, watch && !isLast).ConfigureAwait(false);
            var older = nodes.IndexOf(permit);
            if (older < 0) throw Nodes.Deleted(permit);
            // Newer nodes do not count: a second client waits here once the first one's queue node is deleted.
            if (older < permits) return true;
            if (isLast) return false;
            if (!watch) continue;
            var changed = deadline.WithinAsync(listener.NextAsync(deadline.WaitToken).AsTask());
            if (!await zab.WaitForAsync(changed, path).ConfigureAwait(false))
                await zab.SyncAsync(deadline.Token).ConfigureAwait(false);
        }
    }
}
