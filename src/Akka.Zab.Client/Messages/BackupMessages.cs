namespace Akka.Zab.Client;

/// <summary>
/// Reads the next piece of a backup file. Needs permission to read every znode. Answered by <see cref="BackupReply"/>, or by
/// <see cref="ZabError.BadArguments"/> if this is not the next piece of the connection's current backup.
/// </summary>
/// <param name="Backup">An id that the client chooses, so that pieces of two backups are never mixed.</param>
/// <param name="Piece">0 starts a backup and ends the previous one; then 1, 2 and so on, or <see cref="Release"/>.</param>
internal sealed record ReadBackup(long Backup, int Piece) : Request
{
    /// <summary>Ends a backup early, so that the server releases its tree.</summary>
    public const int Release = -1;
}

/// <summary>The answer to a <see cref="ReadBackup"/>.</summary>
/// <param name="Zxid">The last transaction in the backup.</param>
/// <param name="Bytes">The next bytes of the file; empty at its end.</param>
internal sealed record BackupReply(long Zxid, byte[] Bytes) : Reply;
