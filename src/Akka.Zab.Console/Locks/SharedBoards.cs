using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Locks;

/// <summary>Gives all tabs with the same permissions one board, which lasts as long as one of them uses it.</summary>
internal sealed class SharedBoards(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Viewer, WeakReference<SharedBoard>> _boards = new(EqualityComparer<Viewer>.Create(
        static (one, other) => Identities.ByValue.Equals(one!.Who, other!.Who) && one with { Who = other.Who } == other,
        static viewer => Identities.ByValue.GetHashCode(viewer.Who)));

    public SharedBoard Of(Viewer viewer)
    {
        lock (_gate)
        {
            if (_boards.TryGetValue(viewer, out var known) && known.TryGetTarget(out var board)) return board;
            foreach (var (other, reference) in _boards)
                if (!reference.TryGetTarget(out _)) _boards.Remove(other);
            _boards[viewer] = new(board = new SharedBoard(time));
            return board;
        }
    }
}
