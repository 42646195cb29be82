namespace Akka.Zab.Client;

/// <summary>
/// Deletes a subtree znode by znode, children first. All levels share one limit of workers, each of which has one
/// request in flight and one list of children for each level.
/// </summary>
internal sealed class DeleteWorkers(ZabClient zab, CancellationToken cancellationToken)
{
    private const int MaxWorkers = 500;

    // The caller is the first one.
    private int _workers = 1;

    /// <summary>Deletes a znode and its descendants. Returns false if it does not exist.</summary>
    public async Task<bool> RunAsync(string path)
    {
        var isFound = false;
        while (true)
        {
            try
            {
                var listed = await zab.Unordered.GetChildrenAsync(path, false, cancellationToken).ConfigureAwait(false);
                isFound = true;
                if (listed.Names.Count > 0)
                    await DeleteChildrenAsync(path.Length == 1 ? path : path + '/', listed.Names).ConfigureAwait(false);
                await zab.DeleteAsync(path, -1, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (NoNodeException)
            {
                return isFound;
            }
            catch (ZabException e) when (e.Error is ZabError.NotEmpty or ZabError.ConnectionLoss)
            {
                // A child was created meanwhile, or the outcome is unknown, so the znode is listed again.
            }
        }
    }

    // A worker that finds no free one deletes the child itself. Waiting for one would deadlock with its descendants.
    private async Task DeleteChildrenAsync(string prefix, IReadOnlyList<string> names)
    {
        var started = new List<Task>();
        try
        {
            for (var i = 0; i < names.Count; i++)
            {
                if (i < names.Count - 1 && TryAddWorker()) started.Add(WorkAsync(prefix + names[i]));
                else await RunAsync(prefix + names[i]).ConfigureAwait(false);
                if (started.Count < 2 * MaxWorkers) continue;
                started.RemoveAll(static worker => worker.IsCompletedSuccessfully);
                if (started.Exists(static worker => worker.IsFaulted || worker.IsCanceled)) break;
            }
        }
        finally
        {
            // No request may be sent after the call has ended.
            await Task.WhenAll(started).ConfigureAwait(false);
        }
    }

    private bool TryAddWorker()
    {
        if (Interlocked.Increment(ref _workers) <= MaxWorkers) return true;
        Interlocked.Decrement(ref _workers);
        return false;
    }

    private async Task WorkAsync(string path)
    {
        try
        {
            await RunAsync(path).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _workers);
        }
    }
}
