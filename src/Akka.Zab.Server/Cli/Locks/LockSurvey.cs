using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Pages.Locks;

namespace Akka.Zab.Server.Cli.Locks;

/// <summary>Fetches what the console's <see cref="RecipeReader"/> needs of a subtree, through a client.</summary>
internal sealed class LockSurvey(ZabClient client, CancellationToken stop)
{
    private const string KazooMutex = RecipeReader.KazooMutex;

    private readonly Dictionary<string, DataReply> _found = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _denied = new(StringComparer.Ordinal);
    private readonly Queue<(string Path, Task<Reply> Reply)> _inFlight = new();

    /// <summary>Returns the recipes by path, and the znodes that the client may not read. Call it once.</summary>
    /// <exception cref="ZabException">A read failed, or the root is missing or unreadable.</exception>
    public async Task<(WaitQueue[] Queues, string[] Unreadable)> ReadAsync(string root)
    {
        await client.SyncAsync(stop);
        // This validates the path.
        await client.ExistsAsync(root, cancellation: stop);
        await WalkAsync(root);
        if (_denied.Contains(root)) throw new NoAuthException(root);
        // The waiters of kazoo's semaphore are beside its znode.
        if (root != "/" && await client.CallAsync(new Exists(root + KazooMutex), stop) is StatReply)
            await WalkAsync(root + KazooMutex);

        var ephemerals = _found.Where(static one => one.Value.Stat.EphemeralOwner != 0).Select(static one => one.Key);
        var (byParent, _) = Ephemeral.Read(ephemerals.Concat(_denied), DataOf);
        // A recipe above the root was read only in part, so a waiter could be mistaken for its holder.
        var queues = new RecipeReader(DataOf, byParent).TakeQueues()
            .Select(static queue => queue.Path.Length == 0 ? queue with { Path = "/" } : queue)
            .Where(queue => queue.Path.Length >= root.Length);
        return ([.. queues.OrderBy(static queue => queue.Path, StringComparer.Ordinal)], [.. _denied]);
    }

    private DataReply? DataOf(string path) => _found.GetValueOrDefault(path);

    private async Task WalkAsync(string root)
    {
        await foreach (var znode in SubtreeWalker.WalkAsync(client, root, WalkDetail.Stat, skipsReserved: true, stop))
        {
            var isKazooMutex = znode.Path.EndsWith(KazooMutex, StringComparison.Ordinal);
            if (znode.IsDenied) _denied.Add(znode.Path);
            else if (znode.Stat.EphemeralOwner != 0 || isKazooMutex) Request(znode.Path);
            if (isKazooMutex && znode.Path[..^KazooMutex.Length] is [.., not ('/' or '.')] pool) Request(pool);
            await ReceiveAsync(SubtreeWalker.MaxInFlight);
        }
        await ReceiveAsync(0);
    }

    private void Request(string path) => _inFlight.Enqueue((path, client.Unordered.CallAsync(new GetData(path), stop)));

    private async Task ReceiveAsync(int leftInFlight)
    {
        while (_inFlight.Count > leftInFlight)
        {
            var (path, pending) = _inFlight.Dequeue();
            var reply = await pending;
            if (reply is ErrorReply { Error: ZabError.NoAuth })
                _denied.Add(path);
            else if (reply is not ErrorReply { Error: ZabError.NoNode })
                _found[path] = ZabClient.Expect<DataReply>(reply, path);
        }
    }
}
