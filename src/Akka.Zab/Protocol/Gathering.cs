namespace Akka.Zab.Protocol;

/// <summary>
/// When gathered writes leave although others are under way. To send one alone costs the servers about as much as to send
/// fifty together. So none leave that are fewer than those before them: they wait for more to come, or for news of those.
/// Where there are only a few writes at a time, none waits.
/// </summary>
internal static class Gathering
{
    /// <summary>So many fewer they may be.</summary>
    private const int Few = 2;

    /// <param name="gathered">How many writes would leave together.</param>
    /// <param name="underWay">How many have left, and there is no news of them.</param>
    /// <param name="isJournalBusy">
    /// Whether the journal still writes those. Then these would only wait there, and here they can become more meanwhile. To
    /// wait for the commit, too, would cost servers that are far apart a quarter of their writes.
    /// </param>
    public static bool IsEnough(int gathered, int underWay, bool isJournalBusy = false) =>
        underWay <= Few + 1 || (!isJournalBusy && gathered >= underWay - Few);
}
