using Akka.Zab.Client;

namespace Akka.Zab.Pages.History;

/// <summary>A znode that an undo overwrites: its present state against the result.</summary>
internal sealed record Overwrite(string Path, IReadOnlyList<DiffLine> Lines);

/// <summary>What an undo would do, or why it cannot be done.</summary>
/// <param name="IsPossible">True if the plan can be applied.</param>
/// <param name="Effects">The effects or the reasons, one sentence each.</param>
/// <param name="Deletions">The number of znodes that it deletes.</param>
internal sealed record UndoPreview(bool IsPossible, IReadOnlyList<string> Effects, int Deletions = 0)
{
    private const int MaxListed = 5;

    /// <summary>The first znodes that it overwrites.</summary>
    public IReadOnlyList<Overwrite> Overwrites { get; private init; } = [];

    /// <summary>The number of znodes that it overwrites besides <see cref="Overwrites"/>.</summary>
    public int MoreOverwrites { get; private init; }

    /// <summary>The number of znodes that it leaves as they are, because they were created again.</summary>
    public int Recreated { get; private init; }

    /// <summary>The number of paths that ephemeral znodes have taken, if nothing else prevents the undo.</summary>
    public int Occupied { get; private init; }

    /// <summary>What the user must accept before it is applied; null if it only reverses the change.</summary>
    public string? Consent { get; private init; }

    /// <summary>The message after it has been applied.</summary>
    public string Report { get; private init; } = "";

    /// <summary>The heading of the effects.</summary>
    public string Title => IsPossible ? "Undo would do this"
        : Recreated + Occupied > 0 ? "Tick the box above to undo this"
        : "This cannot be undone here";

    /// <summary>Describes the plan of an undo.</summary>
    public static UndoPreview Of(UndoTarget target, UndoPlan plan)
    {
        var path = target.Path;

        // A note that follows the steps would seem to be about the last of them.
        IEnumerable<string> notes(IReadOnlyList<UndoNote> all, string rest) => First(
            all,
            note => (note.Path == path && plan.Steps is [] ? "" : $"{note.Path}: ") + note.Message,
            rest);
        if (plan.Conflicts.Count > 0)
        {
            // Nothing can be restored at or below the path of an ephemeral znode.
            var isRestFree = plan.Conflicts.All(
                note => note.Reason == UndoReason.Ephemeral && !ZnodePath.IsWithin(path, note.Path));
            return new UndoPreview(false, [.. notes(plan.Conflicts, "in conflict")])
            {
                Occupied = isRestFree ? plan.Conflicts.Count : 0,
            };
        }
        string[] recreated =
            [.. from note in plan.Warnings where note.Reason == UndoReason.CreatedSince select note.Path];
        if (plan.TransactionCount == 0)
        {
            string[] reasons = [.. notes(plan.Skipped, "left out"), .. notes(plan.Warnings, "with warnings")];
            return new UndoPreview(false, reasons is [] ? [AlreadyUndone(target)] : reasons)
            {
                Recreated = recreated.Length,
            };
        }

        var discards = plan.Steps.Any(step => DiscardsWrites(step, target));
        var grants = plan.Steps.Where(static step => step.Grants != Permissions.None).ToList();
        var discloses = plan.Warnings.Any(static note => note.Reason == UndoReason.Changed);
        var aclCount = plan.Steps.Count(ReplacesAcl);

        // Only the first steps are listed, so they must be the dangerous ones.
        UndoStep[] steps = [.. plan.Steps.OrderByDescending(RiskOf)];
        return new UndoPreview(
            true,
            [
                .. from step in grants
                   group step.Path by step.Grants into same
                   orderby same.Key.HasFlag(Permissions.Read) descending
                   select UndoGrants.Describe(same.Key, $" on {Names([.. same])}"),
                .. Scope(target, plan, discards),
                .. First(steps, step => Describe(step, step.Path == path ? "the znode" : step.Path), "changed"),
                .. aclCount > MaxListed ? [$"Replaces the permissions of {aclCount} znodes."] : (string[])[],
                .. notes(plan.Skipped, "left out"),
                .. notes(plan.Warnings, "with warnings"),
                "Notifies the clients that watch it.",
                plan.TransactionCount == 1
                    ? "Does nothing if someone changes it first."
                    : $"Takes {plan.TransactionCount} transactions, and stops if someone changes one of the znodes first.",
            ],
            plan.Steps.Count(static step => step.Actions.HasFlag(UndoActions.Delete)))
        {
            Overwrites = [.. steps.Where(IsOverwrite).Take(MaxListed).Select(OverwriteOf)],
            MoreOverwrites = Math.Max(0, steps.Count(IsOverwrite) - MaxListed),
            Recreated = recreated.Length,
            Consent = (discards, grants.Count > 0, discloses) switch
            {
                (true, true, _) => "Discard the later writes, and grant these permissions",
                (true, _, true) => "Discard the later writes, and let more clients read the data",
                (true, _, _) => "Discard the later writes",
                (_, true, _) => "Grant these permissions",
                (_, _, true) => "Let more clients read the data",
                _ => null,
            },
            Report = ReportOf(target, plan, recreated),
        };
    }

    private static string AlreadyUndone(UndoTarget target) => target.Options.Parts switch
    {
        ZnodeDifferences.Data => $"Its data is already as it was {target.When}.",
        ZnodeDifferences.Acl => $"Its permissions are already as they were {target.When}.",
        _ => $"It is already as it was {target.When}.",
    };

    /// <summary>Names the time that the undo returns to, and the later writes that it affects.</summary>
    private static IEnumerable<string> Scope(UndoTarget target, UndoPlan plan, bool discards)
    {
        var isSubtree = plan.Steps.Any(step => step.Path != target.Path && ZnodePath.IsWithin(step.Path, target.Path));
        var exceptions = plan.Skipped.Count + plan.Warnings.Count > 0 ? ", except as noted below" : "";
        yield return target.Options.Parts switch
        {
            ZnodeDifferences.Data => $"Returns the data to how it was {target.When}. The permissions stay as they are.",
            ZnodeDifferences.Acl => $"Returns the permissions to how they were {target.When}. The data stays as it is.",
            _ => $"Returns the {(isSubtree ? "subtree" : "znode")} to how it was {target.When}{exceptions}.",
        };
        if (target.Options.LastValues) yield return "Znodes that were written during the deletion get their last data.";
        if (discards) yield return "Also reverts what was written there after this change.";
    }

    /// <summary>True if a step replaces data or an ACL that was written after the undone change.</summary>
    private static bool DiscardsWrites(UndoStep step, UndoTarget target)
    {
        if (step.Current is not { Stat: var now } current || target.Undone is not { } undone
            || !ZnodePath.IsWithin(step.Path, target.Path))
        {
            return false;
        }

        // A restore writes the result of the change again, which is no later content.
        var result = step.Path == target.Path ? target.Result : null;
        var hasSameData = result is not null && result.Data.AsSpan().SequenceEqual(current.Data);
        var hasSameAcl = result is { IsAclRedacted: false } && result.Acl.SequenceEqual(current.Acl);

        // An ACL has no zxid, but its version shows whether the undone change was the only one.
        return ((step.Actions & (UndoActions.SetData | UndoActions.Delete)) != 0 && !hasSameData
                && now.ModifiedZxid > undone)
            || (step.Actions.HasFlag(UndoActions.SetAcl) && !hasSameAcl
                && (now.CreatedZxid > undone || now.AclVersion != step.Restored!.Stat.AclVersion + 1));
    }

    private static bool ReplacesAcl(UndoStep step) => step is { Current: { } now, Restored: { } then }
        && (step.Actions.HasFlag(UndoActions.SetAcl)
            || (step.Actions.HasFlag(UndoActions.Create) && !now.Acl.SequenceEqual(then.Acl)));

    private static (bool, bool, bool) RiskOf(UndoStep step) =>
        (step.Grants.HasFlag(Permissions.Read), step.Grants != Permissions.None, ReplacesAcl(step));

    private static bool IsOverwrite(UndoStep step) =>
        step is { Current: not null, Restored: not null, Actions: not UndoActions.AdvanceCounter };

    private static Overwrite OverwriteOf(UndoStep step)
    {
        var (now, then) = (step.Current!, step.Restored!);
        var result = now with
        {
            Data = (step.Actions & (UndoActions.SetData | UndoActions.Create)) != 0 ? then.Data : now.Data,
            Acl = (step.Actions & (UndoActions.SetAcl | UndoActions.Create)) != 0 ? then.Acl : now.Acl,
        };
        return new Overwrite(step.Path, LineDiff.Of(now, result));
    }

    private static string ReportOf(UndoTarget target, UndoPlan plan, string[] recreated)
    {
        var (path, when) = (target.Path, target.When);
        var changed = plan.Steps.Where(static step => step.Actions != UndoActions.AdvanceCounter).ToList();
        string[] left = [.. recreated, .. plan.Skipped.Select(static note => note.Path)];
        var done = target.Options.Parts switch
        {
            ZnodeDifferences.Data => $"Restored the data of {path} as it was {when}.",
            ZnodeDifferences.Acl => $"Restored the permissions of {path} as they were {when}.",
            _ when changed is [] => $"Advanced the sequence counters in {path}.",
            _ when changed.TrueForAll(static step => step.Actions == UndoActions.Delete) =>
                $"Deleted {Names([.. changed.Select(static step => step.Path)])}.",
            _ when left is [] => $"Restored {path} as it was {when}.",
            _ => $"Restored {Names([.. changed.Select(static step => step.Path)])} to the state {when}.",
        };
        return $"{done}{(left is [] ? "" : $" Left out: {Names(left)}.")} The history records this change too.";
    }

    private static string Names(string[] paths) =>
        Display.List(paths.Length <= 3 ? paths : [.. paths[..2], Display.Count(paths.Length - 2, "more znode")]);

    private static IEnumerable<string> First<T>(IReadOnlyList<T> all, Func<T, string> describe, string rest) =>
        all.Take(MaxListed).Select(describe)
            .Concat(
                all.Count > MaxListed
                    ? [$"{Display.Count(all.Count - MaxListed, "more znode is", "more znodes are")} {rest}."]
                    : []);

    private static string Describe(UndoStep step, string name)
    {
        bool has(UndoActions action) => step.Actions.HasFlag(action);
        if (has(UndoActions.Delete))
            return has(UndoActions.Create) ? $"Deletes {name}, and creates it again as it was." : $"Deletes {name}.";
        if (has(UndoActions.Create)) return $"Creates {name} again with its data and permissions.";
        var permissions = has(UndoActions.SetAcl) ? $"Restores the permissions of {name}." : "";
        if (!has(UndoActions.SetData) || step is not { Current: { } current, Restored: { } restored })
            return permissions.Length > 0 ? permissions : $"Advances the sequence counter of {name}.";
        var of = name == step.Path ? $" of {name}" : "";
        var what = ValueChange.Of(restored.Data ?? [], current.Data ?? []) switch
        {
            { Key.Length: > 0, Others: 0, Before: { } value } change => $"Sets {change.Key}{of} back to {value}",
            { Key.Length: > 0, Others: 0 } change => $"Removes {change.Key}{of}",
            _ => $"Restores the data of {name}",
        };
        var version = Math.Max(current.Stat.Version + 1, step.Counters.Version);
        return $"{what}, as version {version}. {permissions}".TrimEnd();
    }
}
