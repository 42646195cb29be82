namespace Akka.Zab.History;

/// <summary>The opened stores of a history, and the checks that protect them.</summary>
internal sealed record JournalStores
{
    public required string JournalPluginId { get; init; }
    public required string SnapshotPluginId { get; init; }

    /// <summary>The tree of the newest snapshot, if it is being read already.</summary>
    public required EarlyTree? Tree { get; init; }

    /// <summary>Records how far a SQL journal was acknowledged; else null. The history closes it.</summary>
    public required IHighWaterMark? Mark { get; init; }

    /// <summary>The marks in the data folder; null offline, and with a <see cref="Refusal"/>.</summary>
    public required IFolderMarks? FolderMarks { get; init; }

    /// <summary>Returns false while another process may have taken the journal over.</summary>
    public required Func<bool> IsOnlyWriter { get; init; }

    /// <summary>The owner of the rows in the stores, if others can reach one of them; else null.</summary>
    public required RowOwner? Owner { get; init; }

    /// <summary>Why the stored data must not be opened; null if it may be.</summary>
    public required string? Refusal { get; init; }

    /// <summary>True if other servers can bring this one up to date when its journal has lost rows.</summary>
    public required bool CanCatchUp { get; init; }

    /// <summary>True if the server waits for an ensemble to contact it, while it has no data.</summary>
    public required bool MayBeContacted { get; init; }

    /// <summary>The last transaction in the server's scheduled backups; 0 if there is none, or it is unknown.</summary>
    public required long BackedUp { get; init; }

    /// <summary>True for an operator's command, whose first write discards the rows after a hole.</summary>
    public required bool IsOffline { get; init; }

    /// <summary>Returns the stores of an operator's command, which has verified and locked them itself.</summary>
    public static JournalStores Offline(RowOwner? owner) => new()
    {
        JournalPluginId = "akka.zab.journal",
        SnapshotPluginId = "akka.zab.snapshots",
        Tree = null,
        Mark = null,
        FolderMarks = null,
        IsOnlyWriter = static () => true,
        Owner = owner,
        Refusal = null,
        CanCatchUp = false,
        MayBeContacted = false,
        BackedUp = 0,
        IsOffline = true,
    };
}
