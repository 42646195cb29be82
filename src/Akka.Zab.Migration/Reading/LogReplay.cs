using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Replays logs over a snapshot, and checks that no transaction is missing and that the digests agree.</summary>
/// <param name="snapshot">Null to begin with the empty tree.</param>
/// <param name="ignoresDigest">True to warn of a digest that differs for no known reason, instead of failing.</param>
internal sealed class LogReplay(StoredSnapshot? snapshot, ReadMonitor monitor, bool ignoresDigest = false)
{
    private const string WhereLogsAre = "If ZooKeeper has a dataLogDir, give that folder as well, with --log-dir";

    private readonly List<string> logsRead = [];

    // Before this zxid the tree may be ahead of the log, so digests may differ.
    private readonly long consistentFrom = Math.Max(snapshot?.NewestChange ?? 0, snapshot?.EndZxid ?? 0);
    private ZooKeeperDataException? mismatch;
    private LoggedDigests digests;
    private long lastDigest;
    private long? firstWrong;
    private (string Path, long Offset, bool IsTorn)? logEnd;

    public StoredTree Tree { get; } = snapshot?.Tree ?? StoredTree.Initial();

    public string? Snapshot => snapshot?.File.Path;

    public IReadOnlyList<string> Logs => logsRead;

    public long LastZxid { get; private set; } = snapshot?.File.Zxid ?? 0;

    public long Transactions { get; private set; }

    public bool DigestChecked { get; private set; }

    // Without a trailer that covers all of the snapshot, only the first matching digest shows where its fuzzy part ends.
    private bool MustMatch => DigestChecked || snapshot is null
        || (snapshot.Digest is { } digest && digest.Zxid >= Math.Max(consistentFrom, snapshot.File.Zxid));

    /// <summary>Takes the snapshot as the whole state.</summary>
    /// <exception cref="ZooKeeperDataException">Its digest shows that it is inconsistent.</exception>
    public void RunWithoutLogs(List<string> warnings)
    {
        LastZxid = Math.Max(LastZxid, consistentFrom);
        if (snapshot?.Digest is { } digest)
        {
            DigestChecked = Tree.Digest.Matches(digest.Value);
            if (!DigestChecked)
            {
                lastDigest = digest.Value;
                mismatch = new ZooKeeperDataException(
                    snapshot.File.Path, digest.Offset,
                    "the znodes do not match the snapshot's digest, so clients wrote while it was taken. Give the "
                    + "server's data folder, which has the logs, or take a snapshot while no client writes");
                ConcludeDigests(warnings);
            }
        }

        warnings.Add($"The snapshot was read without logs, so writes after zxid {Zxid.Text(LastZxid)} are missing. " + (DigestChecked
            ? "Its digest shows that its znodes are consistent."
            : snapshot?.Digest is not null ? "Its znodes may be inconsistent."
            : "It has no digest: if clients wrote while it was taken, it may have only parts of those writes."));
    }

    /// <param name="logs">All logs of the server, oldest first.</param>
    /// <param name="newestSnapshot">The newest snapshot, even if it is damaged: the logs must reach its zxid.</param>
    /// <param name="warnings">Receives a warning about a torn end.</param>
    /// <exception cref="ZooKeeperDataException">A log is missing or damaged, or a digest differs.</exception>
    public void Run(NumberedFile[] logs, NumberedFile? newestSnapshot, List<string> warnings)
    {
        if (snapshot?.Digest is { } old && old.Zxid < LastZxid)
            DigestChecked = Tree.Digest.Matches(old.Value);
        CheckSnapshotDigest();
        foreach (var log in logs[Math.Max(0, Array.FindLastIndex(logs, log => log.Zxid <= LastZxid))..])
            logEnd = ZooKeeperDataException.Guard(log.Path, () => Replay(log));
        ExpectReached(Snapshot, snapshot?.NewestChange);
        ExpectReached(Snapshot, snapshot?.EndZxid);
        ExpectReached(newestSnapshot?.Path, newestSnapshot?.Zxid);
        ConcludeDigests(warnings);
        if (logEnd is (var path, var offset, IsTorn: true))
        {
            warnings.Add($"{path} ends in an incomplete record at offset {offset}, as after a crash or while ZooKeeper "
                + "writes. That record was left out.");
        }
    }

    private (string Path, long Offset, bool IsTorn) Replay(NumberedFile log)
    {
        using var reader = new LogFileReader(log, monitor);
        logsRead.Add(log.Path);
        ExpectNoGap(log.Zxid, reader);
        while (reader.Read() is { } record)
        {
            // The snapshot has these, except that an error record may repeat the zxid before it.
            if (record.Zxid <= LastZxid)
                continue;
            ExpectNoGap(record.Zxid, reader);
            if (!FuzzyReplay.Apply(Tree, record) && snapshot is null)
                throw reader.Fault("the record depends on earlier transactions, so a snapshot or a log is missing");
            LastZxid = record.Zxid;
            Transactions++;
            digests = digests.After(record, Tree.Digest);
            CheckSnapshotDigest();
            if (record.Digest is { } digest)
                CheckDigest(digest, log.Path, reader.Offset);
        }

        return (log.Path, reader.Offset, reader.IsTorn);
    }

    private void ExpectNoGap(long zxid, LogFileReader reader)
    {
        if (zxid <= LastZxid || Zxid.Follows(zxid, LastZxid))
            return;
        var before = reader.Offset == 0 && logEnd is var (path, offset, _) ? $". {path} ends at offset {offset}" : "";
        throw reader.Fault(LastZxid == 0 && snapshot is null
            ? $"the logs begin at zxid {Zxid.Text(zxid)}, and the snapshot before them is missing"
            : $"a log is missing: zxid {Zxid.Text(zxid)} follows {Zxid.Text(LastZxid)}{before}");
    }

    private void ExpectReached(string? file, long? zxid)
    {
        // A zxid with the counter 0 marks the start of an epoch, and is in no log.
        if (zxid is not { } needed || needed <= LastZxid || Zxid.Counter(needed) == 0)
            return;
        var problem = $"a log is missing: {Path.GetFileName(file)} needs the transactions up to zxid {Zxid.Text(needed)}";
        throw logEnd is var (path, offset, _)
            ? new ZooKeeperDataException(path, offset, $"{problem}, but the logs end here, at {Zxid.Text(LastZxid)}")
            : new ZooKeeperDataException(file!, null, $"{problem}. {WhereLogsAre}");
    }

    private void CheckSnapshotDigest()
    {
        if (snapshot?.Digest is { } digest && digest.Zxid == LastZxid)
        {
            digests = digests with { Agrees = Tree.Digest.Matches(digest.Value) };
            CheckDigest(digest.Value, snapshot.File.Path, digest.Offset);
        }
    }

    private void CheckDigest(long expected, string file, long offset)
    {
        if (LastZxid < consistentFrom)
            return;
        if (Tree.Digest.Matches(expected))
        {
            (DigestChecked, mismatch) = (true, null);
            return;
        }

        lastDigest = expected;
        if (MustMatch)
            firstWrong ??= LastZxid;
        if (digests.Agrees == true)
            return;
        mismatch ??= new ZooKeeperDataException(
            file, offset,
            $"the tree at zxid {Zxid.Text(LastZxid)} does not match ZooKeeper's digest. A log is missing, or the files "
            + "are damaged or of different servers");
    }

    /// <summary>Only the last digest describes the tree that is imported, so earlier ones cause no error.</summary>
    private void ConcludeDigests(List<string> warnings)
    {
        if (mismatch is null)
        {
            if (firstWrong is { } zxid)
            {
                warnings.Add($"ZooKeeper logged a wrong digest at zxid {Zxid.Text(zxid)}, as it may when the root and "
                    + "its children change together. The other digests confirm the tree.");
            }
            return;
        }

        var charset = DigestCharsets.Find(Tree.Digest, lastDigest, Tree.Walk());
        DigestChecked = charset is not null;
        warnings.Add(
            DigestChecked ? $"ZooKeeper's digest matches with its JVM's charset, {charset}. The names are not affected."
            : ignoresDigest ? $"{mismatch.Message} It is read anyway, because of --ignore-digest."
            : throw new ZooKeeperDataException(
                mismatch.File, mismatch.Offset, $"{mismatch.Problem}. To accept this tree, add --ignore-digest"));
    }

    /// <summary>Returns the error for a folder that has snapshots but no logs.</summary>
    public static ZooKeeperDataException NoLogs(string folder) => new(folder, null, $"the logs are missing. {WhereLogsAre}");
}
