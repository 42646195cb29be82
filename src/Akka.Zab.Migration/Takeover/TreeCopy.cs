using System.Text;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>
/// ZooKeeper's tree in this product's form. Copies at the same zxid are equal, whichever snapshot they began with, so each new server
/// can follow ZooKeeper by itself.
/// </summary>
/// <param name="Digest">ZooKeeper's digest of <paramref name="Tree"/>, computed here.</param>
/// <param name="Last">The last transaction; null if none followed the snapshot.</param>
/// <param name="DigestsAgree">The result of the last comparison; null if no transaction had a digest.</param>
internal sealed record TreeCopy(ZnodeTree Tree, TreeDigest Digest, LogRecord? Last, bool? DigestsAgree)
{
    /// <summary>The last epoch whose initial history the copy includes.</summary>
    public int Epoch { get => Math.Max(field, Zxid.Epoch(Tree.LastZxid)); init; }

    /// <summary>True if the tree has had ephemeral znodes without an open session.</summary>
    public bool MayHaveOrphans { get; private init; }

    private LoggedDigests Logged { get; init; } = new() { Agrees = DigestsAgree };

    /// <summary>Converts a snapshot, and records the new ensemble's members in it.</summary>
    /// <exception cref="InvalidDataException">The snapshot has an unknown ACL or an invalid path.</exception>
    public static TreeCopy Of(ObserverEvent.Snapshot snapshot, Ensemble members, List<string> warnings, ReadMonitor monitor)
    {
        var digest = snapshot.Tree.Digest;
        TreeConversion.ResetConfiguration(snapshot.Tree, warnings);
        // Deleting them now would make the copy depend on when it began.
        long[] closed = [.. snapshot.Tree.Owners.Where(owner => !snapshot.Tree.Sessions.ContainsKey(owner))];
        if (closed is [var first, ..])
        {
            var example = Encoding.UTF8.GetString(snapshot.Tree.EphemeralsOf(first)[0]);
            warnings.Add($"The cut-over leaves out ephemeral znodes without an open session, such as {example}.");
        }

        var tree = TreeConversion.Build(snapshot.Tree, snapshot.Zxid, monitor);
        bool? agrees = snapshot.Last?.Digest is { } expected ? digest.Matches(expected) : null;
        return new TreeCopy(StoredData.WithImportedMembers(tree, members), digest, snapshot.Last, agrees)
        {
            MayHaveOrphans = closed.Length > 0,
        };
    }

    /// <summary>True if the digests differ, and not because of the JVM's charset. It may walk the tree.</summary>
    public bool HasUnexplainedDigest() => DigestsAgree == false
        && (Last?.Digest is not { } expected || DigestCharsets.Find(Digest, expected, NonAsciiZnodes()) is null);

    /// <summary>Returns the copy after the records, and one batch for each: all servers must end their batches at the same zxids.</summary>
    public (TreeCopy Copy, TxnBatch[] Batches) After(IReadOnlyList<LogRecord> records, BatchEncoder encoder)
    {
        var (translator, logged) = (new TxnTranslator(Tree.Edit(), Digest), Logged);
        var batches = new TxnBatch[records.Count];
        foreach (var (index, record) in records.Index())
        {
            encoder.Add(translator.Apply(record));
            batches[index] = encoder.Finish();
            logged = logged.After(record, translator.Digest);
        }

        var next = new TreeCopy(translator.Commit(), translator.Digest, records.LastOrDefault() ?? Last, logged.Agrees)
        {
            Epoch = Epoch,
            Logged = logged,
            MayHaveOrphans = MayHaveOrphans || translator.CreatedOrphan,
        };
        return (next, batches);
    }

    private IEnumerable<(byte[] Path, byte[]? Data, StoredStat Stat)> NonAsciiZnodes()
    {
        for (var walk = new PathWalk(Tree); walk.MoveNext();)
        {
            if (!Ascii.IsValid(walk.Path))
                yield return (walk.Path.ToArray(), walk.Current.Data, StoredStat.Of(walk.Current));
        }
    }
}
