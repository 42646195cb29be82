using Akka.Zab.Pages.Locks;
using Akka.Zab.Pages.Tests.Znodes;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Tests.Locks;

public sealed class SharedBoardTests
{
    private readonly SharedBoards _boards = new(new SteppingTime());

    [Fact]
    public void Only_tabs_with_the_same_permissions_share_a_board()
    {
        var board = _boards.Of(User("ann"));

        Assert.Same(board, _boards.Of(User("ann")));
        Assert.NotSame(board, _boards.Of(User("bob")));
        Assert.NotSame(board, _boards.Of(User("ann") with { DenyOpen = true }));
    }

    [Fact]
    public void A_board_is_read_once_per_tree_and_during_its_pause_only_if_forced()
    {
        var (shared, changed) = (_boards.Of(Viewer.Anonymous), Trees.Of(Trees.Znode("/a")));
        var first = shared.Read(Trees.Of(), force: false);

        Assert.Same(first, shared.Read(Trees.Of(), force: true));
        Assert.Same(first, shared.Read(changed, force: false));
        Assert.NotSame(first, shared.Read(changed, force: true));
    }

    private static Viewer User(string name) => new(Identities.Of([new(Identities.Digest, name)]));

    private sealed class SteppingTime : TimeProvider
    {
        private long _now;

        public override long GetTimestamp() => ++_now;
    }
}
