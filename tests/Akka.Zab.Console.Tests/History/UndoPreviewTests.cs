using System.Text;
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

    [Theory]
    [InlineData(6, null)]
    [InlineData(7, "Discard the later writes")]
    public void The_present_is_shown_against_the_result_and_later_writes_need_consent(long written, string? consent)
    {
        var now = new PastZnode("/a", default) { Data = "new"u8.ToArray(), Stat = new() { ModifiedZxid = written } };
        var then = now with { Data = "old"u8.ToArray(), Acl = Acl.Open };

        var preview = UndoPreview.Of(Change(ZnodeDifferences.Data), Plan(new("/a", UndoActions.SetData, now, then)));

        Assert.Equal(consent, preview.Consent);
        Assert.Equal([new(LineKind.Removed, "new"), new(LineKind.Added, "old")], preview.Overwrites.Single().Lines);
        Assert.StartsWith("Restored the data of /a as it was", preview.Report);
    }

    [Theory, InlineData("new", null), InlineData("other", "Discard the later writes")]
    public void A_write_that_only_restored_the_result_of_the_change_is_not_a_later_one(string result, string? consent)
    {
        var now = new PastZnode("/a", default) { Data = "new"u8.ToArray(), Stat = new() { ModifiedZxid = 9 } };
        var target = Change(ZnodeDifferences.Data) with { Result = now with { Data = Encoding.UTF8.GetBytes(result) } };

        var preview = UndoPreview.Of(target, Plan(new("/a", UndoActions.SetData, now, now with { Data = [] })));

        Assert.Equal(consent, preview.Consent);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "Discard the later writes")]
    public void A_later_change_of_the_ACL_needs_consent(int aclVersion, string? consent)
    {
        var now = new PastZnode("/a", default)
        {
            Acl = Acl.ReadOnly,
            Stat = new() { AclVersion = aclVersion, ModifiedZxid = 9 },
        };
        var step = new UndoStep("/a", UndoActions.SetAcl, now, new PastZnode("/a", default) { Acl = Acl.Open });

        Assert.Equal(consent, UndoPreview.Of(Change(ZnodeDifferences.Acl), Plan(step)).Consent);
    }

    [Fact]
    public void An_ACL_that_is_opened_is_shown_first_and_needs_consent_however_long_the_plan_is()
    {
        Acl[] closed = [new(Permissions.All, "digest", "ops:x")];
        var steps = Enumerable.Range(0, 20).Select(n => new UndoStep(
            $"/a/{n}", n < 13 ? UndoActions.SetData : UndoActions.SetData | UndoActions.SetAcl,
            new PastZnode($"/a/{n}", default) { Data = [1], Acl = n < 13 ? Acl.Open : n < 19 ? Acl.ReadOnly : closed },
            new PastZnode($"/a/{n}", default) { Data = [2], Acl = Acl.Open })
        {
            Grants = n < 13 ? Permissions.None : n < 19 ? Permissions.Write : Permissions.Read | Permissions.Write,
        });

        var preview = UndoPreview.Of(Target("/a"), new UndoPlan { Steps = [.. steps], Transactions = [new Multi([])] });

        Assert.Equal("Grant these permissions", preview.Consent);
        Assert.Equal(["/a/19", "/a/13"], preview.Overwrites.Take(2).Select(static znode => znode.Path));
        Assert.Contains("Replaces the permissions of 7 znodes.", preview.Effects);
        Assert.StartsWith("More clients may get READ and WRITE on /a/19 than", preview.Effects[0]);
        Assert.StartsWith("More clients may get WRITE on /a/13, /a/14 and 4 more znodes than", preview.Effects[1]);
    }

    [Theory, InlineData(true, false), InlineData(false, true)]
    public void A_masked_digest_in_either_ACL_needs_consent(bool isMaskedNow, bool wasMasked)
    {
        var step = new UndoStep(
            "/a", UndoActions.SetAcl, Znode(isMaskedNow) with { Stat = new() { AclVersion = 1 } }, Znode(wasMasked));

        var plan = Plan(step with { Grants = UndoGrants.Of(step, default) });

        Assert.Equal("Grant these permissions", UndoPreview.Of(Target("/a"), plan).Consent);

        static PastZnode Znode(bool isMasked) => new("/a", default)
        {
            Acl = [new(Permissions.Read, "ip", "10.0.0.1"), new(Permissions.Write, "digest", isMasked ? "a:x" : "a:b")],
            IsAclRedacted = isMasked,
        };
    }

    [Fact]
    public void The_report_names_what_was_restored_and_what_was_left()
    {
        var preview = UndoPreview.Of(Target("/a"), new UndoPlan
        {
            Steps = [new UndoStep("/a/b", UndoActions.Create, null, null)],
            Transactions = [new Multi([])],
            Warnings = [new("/a", UndoReason.CreatedSince, ""), new("/a/c", UndoReason.CreatedSince, "")],
        });

        Assert.Equal(2, preview.Recreated);
        Assert.StartsWith("Restored /a/b to the state at 14:00 UTC. Left out: /a and /a/c.", preview.Report);
    }

    private static UndoPlan Plan(UndoStep step) => new() { Steps = [step], Transactions = [new Multi([])] };

    private static UndoTarget Change(ZnodeDifferences part) =>
        Target("/a") with { Options = new() { Parts = part }, Undone = 6 };

    private static UndoTarget Target(string path) => new(path, 5, new UndoOptions(), "at 14:00 UTC");
}
