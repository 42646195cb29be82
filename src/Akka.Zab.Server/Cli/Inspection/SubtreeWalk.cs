using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary>The size of a znode with its descendants.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Depth">Its level below the start of the walk.</param>
/// <param name="Znodes">How many znodes there are, itself included.</param>
/// <param name="Bytes">The length of their data.</param>
/// <param name="Unreadable">How many of them could not be read; their data and descendants are not counted.</param>
/// <param name="IsDenied">True if the znode itself could not be read.</param>
internal sealed record SubtreeSize(string Path, int Depth, long Znodes, long Bytes, long Unreadable, bool IsDenied);

/// <summary>Measures every subtree of a walk, in memory that depends only on the depth of the tree.</summary>
internal static class SubtreeWalk
{
    /// <param name="znodes">The walk.</param>
    /// <param name="measured">Receives each subtree, after those within it.</param>
    /// <exception cref="ZabException">A read failed, or the start of the walk is missing or unreadable.</exception>
    public static async Task SumAsync(IAsyncEnumerable<WalkedZnode> znodes, Action<SubtreeSize> measured)
    {
        var open = new Stack<SubtreeSize>();
        await foreach (var znode in znodes)
        {
            if (znode is { Depth: 0, IsDenied: true }) throw new NoAuthException(znode.Path);
            CloseDownTo(znode.Depth);
            open.Push(new(znode.Path, znode.Depth, 1, znode.Stat.DataLength, znode.IsDenied ? 1 : 0, znode.IsDenied));
        }
        CloseDownTo(0);

        void CloseDownTo(int depth)
        {
            while (open.Count > depth)
            {
                var size = open.Pop();
                measured(size);
                if (!open.TryPop(out var parent)) return;
                open.Push(parent with
                {
                    Znodes = parent.Znodes + size.Znodes,
                    Bytes = parent.Bytes + size.Bytes,
                    Unreadable = parent.Unreadable + size.Unreadable,
                });
            }
        }
    }
}
