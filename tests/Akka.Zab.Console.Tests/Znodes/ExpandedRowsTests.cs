using Akka.Zab.Client;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Tests.Znodes;

/// <summary>The cost of keeping the tree view live.</summary>
public sealed class ExpandedRowsTests
{
    private readonly ExpandedRows _rows = new(new HashSet<string> { "/" });

    [Fact]
    public void A_list_of_ordinary_length_follows_every_update()
    {
        var root = new Root(10_000);
        _rows.Read(root);

        for (var i = 1; i <= 3; i++) Assert.Equal(10_001 + i, _rows.Update(root.AddChild())?.Count);
    }

    [Fact]
    public void Unchanged_children_are_not_listed_again()
    {
        var root = new Root(100_000);
        _rows.Read(root);

        for (var i = 0; i < 60; i++) Assert.Null(_rows.Update(root));

        Assert.Equal(100_000, root.Listed);
        Assert.NotNull(_rows.Update(root.AddChild()));
    }

    [Fact]
    public void A_long_list_that_keeps_changing_is_listed_less_often()
    {
        var root = new Root(100_000);
        _rows.Read(root);

        for (var i = 0; i < 60; i++) _rows.Update(root.AddChild());

        Assert.InRange(root.Listed - 100_000, 1_000_000, 60 * ExpandedRows.RowsPerUpdate);
    }

    [Fact]
    public void A_changed_ACL_is_a_change()
    {
        var root = new Root(1);
        _rows.Read(root);

        root.AclVersion++;

        Assert.NotNull(_rows.Update(root));
    }

    private sealed class Root(int children) : ITreeListing
    {
        public int Listed { get; private set; }

        public int AclVersion { get; set; }

        public Root AddChild()
        {
            children++;
            return this;
        }

        public Stat? StatOf(string path) => default(Stat) with { ChildrenZxid = children, AclVersion = AclVersion };

        public int? ChildCountOf(string path) => children;

        public IReadOnlyList<string> NamesIn(string path)
        {
            Listed += children;
            return [.. Enumerable.Repeat("child", children)];
        }
    }
}
