using System.Diagnostics;
using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Locks;

/// <summary>
/// Caches the locks that a user sees, for the menu and the locks page. They are read again when the tree has changed, using at most
/// 1/20 of the elapsed time.
/// </summary>
internal sealed class LockCache(Visitor visitor)
{
    const int PauseFactor = 20;

    long _zxid = -1;
    long _dueAt;

    /// <summary>The cached locks; null before the first read.</summary>
    public LockBoard? Board { get; private set; }

    /// <summary>Refreshes the cache if that is due, or at once if <paramref name="force"/> is set.</summary>
    public async Task ReadAsync(bool force = false)
    {
        if (!force && Stopwatch.GetTimestamp() < _dueAt) return;
        var tree = await visitor.ReadAsync().ConfigureAwait(false);
        if (tree.Zxid == _zxid) return;
        var began = Stopwatch.GetTimestamp();
        (Board, _zxid) = (LockBoard.Of(tree), tree.Zxid);
        var ended = Stopwatch.GetTimestamp();
        _dueAt = ended + (PauseFactor * (ended - began));
    }
}
