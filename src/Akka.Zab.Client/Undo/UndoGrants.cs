using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Client;

/// <summary>The rule for consent: an undo must name each permission that a znode's latest ACL denied.</summary>
internal static class UndoGrants
{
    /// <summary>Returns the permissions that some client may gain by a step.</summary>
    /// <param name="step">The step.</param>
    /// <param name="deleted">The znode at its first and its last deletion after the point; null if unknown.</param>
    public static Permissions Of(UndoStep step, (PastZnode? First, PastZnode? Last) deleted)
    {
        const UndoActions SetsAcl = UndoActions.Create | UndoActions.SetAcl;
        if (step.Restored is not { } then || (step.Actions & (SetsAcl | UndoActions.SetData)) == 0)
            return Permissions.None;
        var result = (step.Actions & SetsAcl) != 0 ? then : step.Current!;
        var latest = step.Current ?? deleted.Last;
        // A new znode of the same name does not lift the protection of the deleted one's data.
        var original = latest?.Stat.CreatedZxid == then.Stat.CreatedZxid ? latest
            // With LastValues, a znode that is newer than the point returns in its last state.
            : deleted.First is { IsHidden: false } first && first.Stat.CreatedZxid < then.Stat.CreatedZxid ? then
            : deleted.First;
        return Gained(latest, result) | Gained(original, result);
    }

    /// <summary>Says what a preview warns of.</summary>
    /// <param name="gained">The permissions; at least one.</param>
    /// <param name="place">Names the znodes, as in <c> on /a</c>; empty if the line does that.</param>
    public static string Describe(Permissions gained, string place = "")
    {
        string[] names =
        [
            .. Enumerable.Range(0, 5).Select(static bit => (Permissions)(1 << bit)).Where(one => gained.HasFlag(one))
                .Select(static one => $"{one}".ToUpperInvariant()),
        ];
        var list = names is [var only] ? only : $"{string.Join(", ", names[..^1])} and {names[^1]}";
        return $"More clients may get {list}{place} than the latest ACL allowed.";
    }

    /// <summary>An unknown ACL counts as one that denies everything, and a masked digest as another user's.</summary>
    private static Permissions Gained(PastZnode? before, PastZnode after)
    {
        if (before is { IsHidden: false, Stat: var stat }
            && (stat.CreatedZxid, stat.AclVersion) == (after.Stat.CreatedZxid, after.Stat.AclVersion))
        {
            return Permissions.None;
        }

        var had = (before?.Acl ?? []).Where(entry => !(before!.IsAclRedacted && ImportAcls.IsMasked(entry)))
            .AggregateBy(
                static entry => (entry.Scheme, entry.Id), Permissions.None, static (all, one) => all | one.Permissions)
            .ToDictionary();
        return after.Acl.Aggregate(
            Permissions.None,
            (all, entry) => all | (entry.Permissions & ~had.GetValueOrDefault((entry.Scheme, entry.Id))))
            & Permissions.All & ~had.GetValueOrDefault(("world", "anyone"));
    }
}
