namespace Akka.Zab.Archive;

/// <summary>Decides how much of its disk an archive may take, so that the journal and the snapshots can grow.</summary>
internal sealed class ArchiveSpace(ArchiveSettings settings)
{
    /// <summary>The free space that an archive leaves on any disk.</summary>
    public const long ReservedBytes = 64 << 20;

    // The retained snapshots, and one that is being written.
    private const int SnapshotCopies = 4;
    private const long GrowthBytes = 1L << 30;

    private long treeBytes;
    private volatile bool isShared = !settings.IsBackup;

    /// <summary>Returns the free bytes on the archive's disk.</summary>
    public required Func<long> FreeBytes { get; init; }

    /// <summary>Returns true if the backups are on the disk of the data folder.</summary>
    public required Func<bool> SharesDisk { get; init; }

    /// <summary>The size of the current tree, which bounds that of a snapshot.</summary>
    public long TreeBytes
    {
        get => Volatile.Read(ref treeBytes);
        set => Volatile.Write(ref treeBytes, value);
    }

    /// <summary>Finds out again whether the archive is on the journal's disk, since mounts change.</summary>
    public void Locate() => isShared = !settings.IsBackup || SharesDisk();

    /// <summary>
    /// Returns the size limit. Of the room that is free without it, the history takes at most a quarter. Backups on
    /// the journal's disk take half, or more if the rest is ample.
    /// </summary>
    /// <param name="ownBytes">The archive's present size.</param>
    public long Limit(long ownBytes)
    {
        var free = isShared ? FreeBytes() : long.MaxValue;
        if (free == long.MaxValue)
            return settings.MaxBytes;
        var room = free + ownBytes;
        var ample = GrowthBytes + settings.JournalBytes + (SnapshotCopies * TreeBytes);
        var share = settings.IsBackup ? Math.Max(room / 2, room - ample) : room / 4;
        return Math.Min(settings.MaxBytes, free < Reserve(0) ? Math.Clamp(room - Reserve(0), 0, share) : share);
    }

    /// <summary>True if so many bytes may be written.</summary>
    public bool Has(long bytes) => FreeBytes() >= Reserve(bytes);

    /// <exception cref="IOException">The bytes may not be written.</exception>
    public void Require(long bytes = 0)
    {
        if (!Has(bytes))
        {
            throw new IOException($"The disk is full: less than {Reserve(bytes) >> 20} MiB are free"
                + (isShared ? ", which are left to the journal and the snapshots." : "."));
        }
    }

    private long Reserve(long bytes) =>
        Math.Max(ReservedBytes, (ReservedBytes / 2) + bytes + (isShared ? TreeBytes : 0));
}
