using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Subtrees;

/// <summary>
/// Reads a subtree depth first from a running ensemble. It reads a fixed number of znodes ahead and lists children in
/// pages, so its memory does not depend on the number of znodes.
/// </summary>
internal sealed class SubtreeReader(ZabClient client, string root)
{
    private const int PageSize = 1000;

    // The known znodes that were not returned yet, in depth-first order.
    private readonly LinkedList<Entry> _ahead = new([new Entry(root, null)]);

    public async IAsyncEnumerable<ExportedZnode> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (_ahead.First is { } first)
        {
            if (first.Value.Read is not { IsCompleted: true }) ReadAhead(cancellationToken);
            var result = await first.Value.Read!.ConfigureAwait(false);
            Expand(first, result);
            _ahead.RemoveFirst();
            if (result.Znode is not null) yield return result.Znode;
        }
    }

    private void ReadAhead(CancellationToken cancellationToken)
    {
        var node = _ahead.First;
        for (var i = 0; node is not null && i < SubtreeExport.Window; i++, node = node.Next)
        {
            var read = node.Value.Read ??= ReadEntryAsync(node.Value, cancellationToken);
            if (read.IsCompletedSuccessfully) Expand(node, read.Result);
        }
    }

    private void Expand(LinkedListNode<Entry> node, Result result)
    {
        if (node.Value.IsExpanded) return;
        node.Value.IsExpanded = true;
        foreach (var entry in result.Next) node = _ahead.AddAfter(node, entry);
    }

    private async Task<Result> ReadEntryAsync(Entry entry, CancellationToken cancellationToken)
    {
        var (path, names) = (entry.Path, entry.Names);
        var result = new Result(null, []);
        try
        {
            if (names is null)
            {
                var data = await client.Unordered.GetDataAsync(path, false, cancellationToken).ConfigureAwait(false);
                var acl = await client.Unordered.GetAclAsync(path, cancellationToken).ConfigureAwait(false);
                var type = data.Stat.EphemeralOwner == 0 ? ZnodeType.Unknown : ZnodeType.Ephemeral;
                result = result with { Znode = new ExportedZnode(path, data.Data, acl.Acl, type) };
                if (data.Stat.ChildCount == 0) return result;
                names = client.ReadChildrenAsync(path, PageSize, cancellationToken).GetAsyncEnumerator(cancellationToken);
            }
            for (var count = 0; count < PageSize; count++)
            {
                if (!await names.MoveNextAsync().ConfigureAwait(false)) return result;
                var child = ZnodePath.Child(path, names.Current);
                if (!ZnodePath.IsReserved(child, client)) result.Next.Add(new Entry(child, null));
            }
            result.Next.Add(new Entry(path, names));
        }
        catch (NoNodeException) when (path != root || names is not null)
        {
            // The znode was deleted during the export.
        }
        return result;
    }

    /// <summary>A znode to read or, with <paramref name="names"/>, the next page of its children.</summary>
    private sealed class Entry(string path, IAsyncEnumerator<string>? names)
    {
        public string Path => path;

        public IAsyncEnumerator<string>? Names => names;

        public Task<Result>? Read { get; set; }

        public bool IsExpanded { get; set; }
    }

    private sealed record Result(ExportedZnode? Znode, List<Entry> Next);
}
