using Akka.Zab.Pages.Znodes;
using static Akka.Zab.Pages.Tests.Znodes.Trees;

namespace Akka.Zab.Pages.Tests.Znodes;

public sealed class TreeRowTests
{
    [Theory]
    [InlineData("/a/b", "/a/b")]
    [InlineData("/a/c", "/a/d")]
    [InlineData("/a/e", "/a/d")]
    [InlineData("/a/b/gone", "/a/b")]
    [InlineData("/a/c/gone", "/a/d")]
    public void A_missing_row_is_replaced_by_its_neighbour(string path, string nearest)
    {
        var rows = TreeRow.All(Of(Znode("/a"), Znode("/a/d"), Znode("/a/b")), new HashSet<string> { "/", "/a" });

        Assert.Equal(nearest, rows[TreeRow.Nearest(rows, path)].Path);
    }
}
