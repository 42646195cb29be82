namespace Akka.Zab.Archive;

/// <summary>The history of a running member, for queries.</summary>
internal sealed class HistoryArchive(string folder, ArchiveFeed feed)
{
    /// <summary>The history's subfolder in the data folder.</summary>
    public const string FolderName = "history";

    public ArchiveReader Reader { get; } = new(folder);

    /// <summary>Completes when <see cref="Reader"/> has every transaction that a client of this member may have seen so far.</summary>
    /// <exception cref="NotArchivedException">The history cannot be written, or the member has not joined a quorum.</exception>
    public Task FlushAsync(CancellationToken cancellationToken) => feed.FlushAsync().WaitAsync(cancellationToken);
}
