namespace Akka.Zab.Client;

/// <summary>One state of the tree: the state after a transaction.</summary>
/// <param name="Zxid">The last transaction that the state includes.</param>
/// <param name="Time">The leader's clock at that transaction, in UTC.</param>
public readonly record struct HistoryPosition(long Zxid, DateTimeOffset Time);

/// <summary>The history that the connected server retains. Each server keeps its own, so the ranges of two can differ.</summary>
/// <param name="Oldest">The oldest state that can be read. The changes after it are retained.</param>
/// <param name="Newest">The current state.</param>
public sealed record HistoryRange(HistoryPosition Oldest, HistoryPosition Newest)
{
    /// <summary>The periods in between that the server lacks, oldest first.</summary>
    public IReadOnlyList<HistoryGap> Gaps { get; init; } = [];
}

/// <summary>A period whose transactions a server lacks, for example because it caught up from a snapshot.</summary>
/// <param name="Before">The last state before the gap.</param>
/// <param name="After">The first state after it.</param>
public readonly record struct HistoryGap(HistoryPosition Before, HistoryPosition After);
