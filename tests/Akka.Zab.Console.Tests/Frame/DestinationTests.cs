using Akka.Zab.Pages.Clients;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Locks;
using Akka.Zab.Pages.Tests.Locks;

namespace Akka.Zab.Pages.Tests.Frame;

public sealed class DestinationTests
{
    [Theory]
    [InlineData("0x1a2b", "session", "/sessions?find=0x1a2b")]
    [InlineData("10.0.0.7", "session", "/sessions?find=0x1a2b")]
    [InlineData("/shop/stock", "lock", "/locks?expand=%2Fshop%2Fstock")]
    [InlineData("/shop/stock", "znode", "/tree?at=%2Fshop%2Fstock")]
    public void Sessions_and_locks_are_found_by_what_a_log_says_of_them(string text, string kind, string link)
    {
        var tree = new Scene().Enqueue("/shop/stock", 1).Tree();
        ClientView[] sessions = [new(0x1a2b, "orders", "10.0.0.7:50000", 1, default, default, null, 0, [], 0)];

        var found = Destination.Find(text, tree, LockBoard.Of(tree), Destination.MayNameSession(text) ? sessions : []);

        Assert.Equal(link, found.First(place => place.Kind == kind).Link);
    }
}
