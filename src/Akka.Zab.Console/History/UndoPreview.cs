using Akka.Zab.Client;
using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.History;

/// <summary>What an undo would do, or why it cannot be done.</summary>
/// <param name="IsPossible">True if the plan can be applied.</param>
/// <param name="Effects">The effects or the reasons, one sentence each.</param>
/// <param name="Deletions">The number of znodes that it deletes.</param>
internal sealed record UndoPreview(bool IsPossible, IReadOnlyList<string> Effects, int Deletions = 0)
{
    private const int MaxListed = 5;

    /// <summary>Describes the plan of an undo.</summary>
    public static UndoPreview Of(UndoTarget target, UndoPlan plan)
    {
        var path = target.Path;
        // A note that follows the steps would seem to be about the last of them.
        IEnumerable<string> notes(IReadOnlyList<UndoNote> all, string rest) => First(
            all, note => note.Path == path && plan.Steps is [] ? note.Message : $"{note.Path}: {note.Message}", rest);

        if (plan.Conflicts.Count > 0) return new UndoPreview(false, [.. notes(plan.Conflicts, "in conflict")]);
        if (plan.TransactionCount == 0)
        {
            string[] reasons = [.. notes(plan.Skipped, "left out"), .. notes(plan.Warnings, "with warnings")];
            return new UndoPreview(false, reasons is [] ? [$"It is already as it was {target.When}."] : reasons);
        }
        return new UndoPreview(
            true,
            [
                .. Scope(target, plan),
                .. First(plan.Steps, step => Describe(step, step.Path == path ? "the znode" : step.Path), "changed"),
                .. notes(plan.Skipped, "left out"),
                .. notes(plan.Warnings, "with warnings"),
                "Notifies the clients that watch it.",
                plan.TransactionCount == 1
                    ? "Does nothing if someone changes it first."
                    : $"Takes {plan.TransactionCount} transactions, and stops if someone changes one of the znodes first.",
            ],
            plan.Steps.Count(static step => step.Actions.HasFlag(UndoActions.Delete)));
    }

    /// <summary>Names the time that the undo returns to, and the later writes that it affects.</summary>
    private static IEnumerable<string> Scope(UndoTarget target, UndoPlan plan)
    {
        var isSubtree = plan.Steps.Any(step => step.Path != target.Path && ZnodePath.IsWithin(step.Path, target.Path));
        var what = isSubtree ? "subtree" : "znode";
        var exceptions = plan.Skipped.Count + plan.Warnings.Count > 0 ? ", except as noted below" : "";
        yield return $"Returns the {what} to how it was {target.When}{exceptions}.";
        if (target.Options.LastValues) yield return "Znodes that were written during the deletion get their last data.";
        var losesWrites = plan.Steps.Any(step => step is { Actions: not UndoActions.AdvanceCounter, Current: { } now }
            && ZnodePath.IsWithin(step.Path, target.Path) && now.Stat.ModifiedZxid > target.Undone);
        if (losesWrites) yield return "Also reverts what was written there after this change.";
    }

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
        var what = ValueChange.Of(restored.Data ?? [], current.Data ?? []) switch
        {
            { Key.Length: > 0, Others: 0, Before: { } value } change => $"Sets {change.Key} back to {value}",
            { Key.Length: > 0, Others: 0 } change => $"Removes {change.Key}",
            _ => $"Restores the data of {name}",
        };
        var version = Math.Max(current.Stat.Version + 1, step.Counters.Version);
        return $"{what}, as version {version}. {permissions}".TrimEnd();
    }
}
