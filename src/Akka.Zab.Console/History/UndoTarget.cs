using Akka.Zab.Client;
using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.History;

/// <summary>The state to which an undo returns a znode.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Zxid">The state.</param>
/// <param name="Options">What is restored.</param>
/// <param name="When">The state in words, such as <c>just before 14:05:03 UTC</c>.</param>
internal sealed record UndoTarget(string Path, long Zxid, UndoOptions Options, string When)
{
    /// <summary>The transaction that is undone; null in a comparison.</summary>
    public long? Undone { get; init; }

    /// <summary>The znode just after <see cref="Undone"/>; null if it did not exist, or in a comparison.</summary>
    public PastZnode? Result { get; init; }

    /// <summary>The undo of a row of a comparison.</summary>
    public static UndoTarget At(ChangeRow row, Moment then, DateTimeOffset now) =>
        new(row.Path, then.Position.Zxid, row.Undo, $"at {then.Label(now)} UTC");

    /// <summary>The undo of one change, in only the part of the znode that it has touched.</summary>
    public static UndoTarget Before(HistoryChange change, DateTimeOffset now) => new(
        change.Path, change.Zxid - 1, ChangeRow.Of(change).Undo with { Parts = UndoParts.Of(change) },
        JustBefore(change, now))
    {
        Undone = change.Zxid,
    };

    /// <summary>The undo of a deleted subtree that <c>zab history</c> suggests.</summary>
    public static UndoTarget Before(SubtreeDeletion deletion, DateTimeOffset now) => new(
        deletion.Last.Path, deletion.UndoTo, ChangeRow.Of(deletion.Last).Undo with { LastValues = deletion.HasWrites },
        JustBefore(deletion.First, now))
    {
        Undone = deletion.Last.Zxid,
    };

    /// <summary>The same undo with the user's choices.</summary>
    public UndoTarget With(bool overwritesRecreated, bool skipsOccupied) => this with
    {
        Options = Options with { OverwritesRecreated = overwritesRecreated, SkipsOccupied = skipsOccupied },
    };

    public async Task<UndoPlan> PlanAsync(ZabClient zab, CancellationToken cancellationToken)
    {
        try
        {
            return await zab.PlanUndoAsync(Path, HistoryPoint.FromZxid(Zxid), Options, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (NoNodeException)
        {
            // The znode did not exist then, and has been deleted again.
            return new UndoPlan { PlannedAt = await zab.GetPresentAsync(cancellationToken).ConfigureAwait(false) };
        }
    }

    private static string JustBefore(HistoryChange change, DateTimeOffset now) =>
        $"just before {Display.Time(change.Time, now)} UTC";
}
