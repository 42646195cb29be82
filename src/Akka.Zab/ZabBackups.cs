using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Offline;

namespace Akka.Zab;

/// <summary>
/// Verifies and restores backups, as <c>zab verify</c> and <c>zab restore</c> do. <see cref="BackupExtensions.BackupAsync"/> takes one.
/// </summary>
public static class ZabBackups
{
    /// <summary>Checks every checksum and record of a backup file, without loading its tree.</summary>
    /// <param name="path">A file from <c>zab backup</c>, <c>BackupAsync</c> or <c>/commands/snapshot</c>.</param>
    /// <param name="progress">Receives the number of bytes read so far.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="BackupException">The file is missing, unreadable or damaged; the message says what is wrong and where.</exception>
    public static Task<BackupFileInfo> VerifyFileAsync(
        string path, IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        return ReadAsync(
            path, source => new BackupFileInfo(source.VerifyFile()), read => progress?.Report(read), cancellationToken);
    }

    /// <summary>Checks every file of a folder, and finds the ranges that can be restored. Servers may write to it meanwhile.</summary>
    /// <remarks>
    /// The databases of a stopped server's data folder are checked in a temporary copy, and their tree is loaded. Those
    /// of a running server are not checked, as <see cref="BackupFolderInfo.Warnings"/> then says.
    /// </remarks>
    /// <param name="path">
    /// The folder of <c>akka.zab.backup.folder</c>, one server's subfolder of it, or a server's history or data folder.
    /// </param>
    /// <param name="progress">Receives the number of bytes read so far.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <returns>The ranges, and any damage. Damage does not throw, because other parts of the folder may be intact.</returns>
    /// <exception cref="BackupException">The folder is missing or unreadable, or has no backups.</exception>
    public static Task<BackupFolderInfo> VerifyFolderAsync(
        string path, IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        return ReadAsync(path, source => source.Verify().ToInfo(), read => progress?.Report(read), cancellationToken);
    }

    /// <summary>
    /// Restores a backup into the empty data folder of a stopped voter. Then start all members, the others with empty data folders.
    /// All sessions end, zxids skip ahead, and the members are taken from the configuration.
    /// </summary>
    /// <param name="config">The member's configuration, with its <c>akka.zab</c> settings.</param>
    /// <param name="path">A backup file, or a folder as for <see cref="VerifyFolderAsync"/>.</param>
    /// <param name="options">The point to restore, and how far to skip ahead; null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels the restore. The member does not start on its incomplete files: empty the data folder, and try again.
    /// </param>
    /// <exception cref="BackupException">The backup is missing or damaged, or lacks the point. Nothing was changed.</exception>
    /// <exception cref="ConfigurationException">
    /// A setting is invalid, the member is running, has data or has no vote, a jump is too large, or its database cannot be written.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">A jump is negative.</exception>
    public static async Task<RestoreResult> RestoreAsync(
        Config config, string path, RestoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(path);
        options ??= new RestoreOptions();
        ArgumentOutOfRangeException.ThrowIfNegative(options.EpochJump ?? 0, nameof(options));
        ArgumentOutOfRangeException.ThrowIfNegative(options.SequenceJump ?? 0, nameof(options));
        var read = 0L;
        var backup = await ReadAsync(
            path, source => source.TreeAt(options.At), bytes => options.Progress?.Report(read = bytes),
            cancellationToken).ConfigureAwait(false);
        var stored = await StoredData.OpenAsync(config, installs: true, cancellation: cancellationToken)
            .ConfigureAwait(false);
        await using (stored.ConfigureAwait(false))
        {
            stored.Progress = written => options.Progress?.Report(read + written);
            var skipped = await stored.RestoreAsync(backup.Tree, new Jump(options.EpochJump, options.SequenceJump), cancellationToken)
                .ConfigureAwait(false);
            return new RestoreResult(backup, skipped);
        }
    }

    private static Task<T> ReadAsync<T>(
        string path, Func<StoredSource, T> read, Action<long> progress, CancellationToken cancellationToken) =>
        Task.Run(
            () =>
            {
                using var source = StoredSource.Open(path, cancellation: cancellationToken);
                source.BytesRead = progress;
                return read(source);
            },
            cancellationToken);
}
