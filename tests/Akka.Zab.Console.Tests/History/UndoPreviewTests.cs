using Akka.Zab.Client;
using Akka.Zab.Pages.History;

namespace Akka.Zab.Pages.Tests.History;

public class UndoPreviewTests
{
    [Fact]
    public void A_long_plan_lists_its_first_steps_and_counts_the_rest()
    {
        var preview = UndoPreview.Of(Target("/n0"), new UndoPlan
        {
            Steps = [.. Enumerable.Range(0, 1000).Select(static n => new UndoStep($"/n{n}", UndoActions.Delete, null, null))],
            Transactions = [new Multi([]), new Multi([])],
        });

        Assert.Equal((true, 1000), (preview.IsPossible, preview.Deletions));
        Assert.Equal(
            ["Returns the znode to how it was at 14:00 UTC.", "Deletes the znode.", "Deletes /n1."],
            preview.Effects.Take(3));
        Assert.Equal("995 more znodes are changed.", preview.Effects[6]);
        Assert.StartsWith("Takes 2 transactions", preview.Effects[^1]);
    }

    [Fact]
    public void A_root_that_stays_is_named_beside_the_restored_descendants()
    {
        var preview = UndoPreview.Of(Target("/a"), new UndoPlan
        {
            Steps = [new UndoStep("/a/b", UndoActions.Create, null, null)],
            Transactions = [new Multi([])],
            Warnings = [new UndoNote("/a", UndoReason.CreatedSince, "It stays.")],
        });

        Assert.Equal("Returns the subtree to how it was at 14:00 UTC, except as noted below.", preview.Effects[0]);
        Assert.Equal("/a: It stays.", preview.Effects[2]);
    }

    [Fact]
    public void A_refused_or_empty_plan_says_why()
    {
        var refused = UndoPreview.Of(
            Target("/a"), new UndoPlan { Conflicts = [new UndoNote("/a/b", UndoReason.Hidden, "It is hidden.")] });
        var empty = UndoPreview.Of(Target("/a"), new UndoPlan());

        Assert.Equal((false, "/a/b: It is hidden."), (refused.IsPossible, refused.Effects.Single()));
        Assert.Equal((false, "It is already as it was at 14:00 UTC."), (empty.IsPossible, empty.Effects.Single()));
    }

    [Fact]
    public void A_znode_that_stays_because_it_was_created_again_is_not_called_restored()
    {
        var plan = new UndoPlan { Warnings = [new UndoNote("/a", UndoReason.CreatedSince, "It stays.")] };

        Assert.Equal(["It stays."], UndoPreview.Of(Target("/a"), plan).Effects);
    }

    private static UndoTarget Target(string path) => new(path, 5, new UndoOptions(), "at 14:00 UTC");
}
