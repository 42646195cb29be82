using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Detects a data folder that was emptied or reverted as a whole, with its <see cref="HighWaterMark"/>. A server backs
/// up only what its journal holds, so a journal that ends before the server's own backups has lost rows.
/// </summary>
internal static class BackupEvidence
{
    /// <summary>Describes the loss, in sentences; null if the backups show none, or the server knows of it.</summary>
    /// <param name="server">The persistence id of the server's journal.</param>
    /// <param name="journal">What that journal holds.</param>
    /// <param name="backedUp">The last transaction in the server's backups; 0 for none.</param>
    public static string? FindLoss(string server, JournalState journal, long backedUp)
    {
        // An import and a forced recovery discard the backups' transactions on purpose, and accept a later epoch.
        if (backedUp <= journal.LastZxid || journal.AcceptedEpoch > Zxid.Epoch(backedUp)
            || journal.Vote is VoteState.Lost or VoteState.Begins)
        {
            return null;
        }

        var backups = $"this server's backups reach {Zxid.Text(backedUp)}";
        return journal.LastZxid == 0
            ? $"The journal of '{server}' is empty, but {backups}. Its data was removed, or its volume is not mounted."
            : $"The journal of '{server}' ends at {Zxid.Text(journal.LastZxid)}, but {backups}. Its data is an older "
                + "copy.";
    }

    /// <summary>Explains why a server that knows no other must not start after that loss; null if it may.</summary>
    /// <param name="mayBeContacted">As in <see cref="JournalStores.MayBeContacted"/>.</param>
    public static string? FindRefusal(string loss, JournalState journal, bool mayBeContacted) =>
        mayBeContacted && journal.LastZxid == 0
            ? null
            : $"{loss} Its settings name no server that can bring it up to date, so {Advice(journal)}"
                + (mayBeContacted ? " If its ensemble has other servers, set akka.zab.join." : "");

    /// <summary>Says how to continue if no other server has the data.</summary>
    public static string Advice(JournalState journal) =>
        "put its latest data back, or restore the backups with 'zab restore'. "
        + (journal.LastZxid == 0 ? "To start with an empty tree" : "To continue without the later writes")
        + " instead, run 'zab begin'.";
}
