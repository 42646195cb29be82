namespace Akka.Zab.Protocol;

/// <summary>
/// Decides whether pending writes are sent while others are in flight. One write alone costs the servers about as much as fifty
/// in a batch, so a batch waits until it is about as large as the number in flight. With few writes in flight, none waits.
/// </summary>
internal static class Batching
{
    /// <summary>A batch may be this many writes smaller than the number in flight.</summary>
    private const int Slack = 2;

    /// <param name="pending">The number of writes that would be sent together.</param>
    /// <param name="inFlight">The number that were sent and have no outcome yet.</param>
    /// <param name="isJournalBusy">
    /// True if the journal is still writing those. A new batch would only queue behind them, whereas here it can grow. Waiting
    /// for the commit as well would cost distant servers a quarter of their throughput.
    /// </param>
    public static bool IsEnough(int pending, int inFlight, bool isJournalBusy = false) =>
        inFlight <= Slack + 1 || (!isJournalBusy && pending >= inFlight - Slack);
}
