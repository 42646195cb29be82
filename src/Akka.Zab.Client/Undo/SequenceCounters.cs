using System.Globalization;

namespace Akka.Zab.Client;

/// <summary>
/// A recreated znode's sequence counter restarts at 0, so later sequential children would sort before the restored ones and
/// then collide with them. No request sets the counter, but every create advances it, even of a child that is deleted again.
/// </summary>
internal static class SequenceCounters
{
    /// <summary>The name of the child that is created and deleted within one transaction.</summary>
    public const string Placeholder = ".zab-undo-counter";

    /// <summary>The most placeholders of one undo. Each takes space in the journal and the history.</summary>
    public const int MaxAdvance = 100_000;

    private const int Digits = 10;

    /// <summary>Returns the steps with the advances that they need, and adds a warning for each that exceeds the limit.</summary>
    public static IEnumerable<UndoStep> Advance(IReadOnlyList<UndoStep> steps, IReadOnlyList<ZnodeDifference> rows, List<UndoNote> warnings)
    {
        var byPath = steps.ToDictionary(static step => step.Path);
        var children = rows.Where(static row => row is { Path: not "/", Before: { IsHidden: false, Stat.EphemeralOwner: 0 } })
            .ToLookup(static row => ZnodePath.Parent(row.Path), static row => row.Path);
        bool IsCreated(string path) => byPath.TryGetValue(path, out var step) && step.Actions.HasFlag(UndoActions.Create);

        var left = MaxAdvance;
        foreach (var (path, kind, then, now) in rows)
        {
            if (then is not { IsHidden: false } || !(IsCreated(path) || (kind.HasFlag(ZnodeDifferences.Recreated) && now is { IsHidden: false }))) continue;

            // A number that the counter never reached, such as a Unix time, is just part of a name.
            var next = children[path].Select(NumberOf).Where(number => number < CounterOf(then.Stat)).DefaultIfEmpty(-1).Max() + 1;
            var reached = (IsCreated(path) ? 0 : CounterOf(now!.Stat)) + children[path].Count(IsCreated);
            if (next - reached > left)
            {
                warnings.Add(new(
                    path, UndoReason.CounterBehind,
                    $"Its sequence counter stays at {reached}, but restored children have numbers up to {next - 1}. "
                    + "New sequential children sort before them, and cannot be created once they reach a restored name."));
            }
            else if (next > reached)
            {
                var step = byPath.GetValueOrDefault(path) ?? new UndoStep(path, UndoActions.None, now, then);
                byPath[path] = step with { Actions = step.Actions | UndoActions.AdvanceCounter, CounterAdvance = (int)(next - reached) };
                left -= (int)(next - reached);
            }
        }
        return byPath.Values;
    }

    // cversion counts creations and deletions, and the children are the difference of the two.
    private static long CounterOf(Stat stat) => unchecked((uint)(stat.ChildrenVersion + stat.ChildCount)) / 2;

    private static long NumberOf(string path) =>
        path.Length > Digits && long.TryParse(path.AsSpan(path.Length - Digits), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : -1;
}
