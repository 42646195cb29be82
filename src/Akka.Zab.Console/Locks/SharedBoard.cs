using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Locks;

/// <summary>
/// The locks that all tabs with the same permissions see. They are read again when the tree has changed, using at most
/// 1/20 of the elapsed time.
/// </summary>
internal sealed class SharedBoard(TimeProvider time)
{
    private const int PauseFactor = 20;

    private readonly Lock _gate = new();
    private long _zxid, _dueAt;

    /// <summary>The latest board; null before the first read.</summary>
    public LockBoard? Board { get; private set; }

    /// <summary>True if the pause after the last read is over.</summary>
    public bool IsDue => time.GetTimestamp() >= Volatile.Read(ref _dueAt);

    /// <summary>Returns the tree's board, or during the pause the latest one unless it is forced.</summary>
    public LockBoard Read(VisibleTree tree, bool force)
    {
        lock (_gate)
        {
            if (Board is not null && (tree.Zxid == _zxid || !(force || IsDue))) return Board;
            var began = time.GetTimestamp();
            (Board, _zxid) = (LockBoard.Of(tree), tree.Zxid);
            var ended = time.GetTimestamp();
            Volatile.Write(ref _dueAt, ended + (PauseFactor * (ended - began)));
            return Board;
        }
    }
}
