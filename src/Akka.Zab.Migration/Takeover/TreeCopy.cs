using System.Text;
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

    /// <summary>Converts a snapshot, and records the new ensemble's members in it.</summary>
    /// <exception cref="InvalidDataException">The snapshot has an unknown ACL or an invalid path.</exception>
    public static TreeCopy Of(ObserverEvent.Snapshot snapshot, Ensemble members, List<string> warnings, ReadMonitor monitor)
    {
        var digest = snapshot.Tree.Digest;
        TreeConversion.ResetConfiguration(snapshot.Tree, warnings);
        // Deleting them would make the copy depend on when it began.
        foreach (var owner in snapshot.Tree.Owners.Where(owner => !snapshot.Tree.Sessions.ContainsKey(owner)).Take(1))
        {
            warnings.Add($"ZooKeeper has ephemeral znodes without an open session, such as {Encoding.UTF8.GetString(snapshot.Tree.EphemeralsOf(owner)[0])}. "
                + "They stay until a client deletes them.");
        }

        var tree = TreeConversion.Build(snapshot.Tree, snapshot.Zxid, monitor);
        var edit = tree.Edit();
        // The header is the same on every server. With reconfiguration on, the first leader adds the client addresses.
        ForcedRecovery.ReplaceMembers(edit, new TxnHeader(1, 0, 0, 0), tree, members, reconfigurable: false);
        return new TreeCopy(edit.Commit(), digest, snapshot.Last, snapshot.Last?.Digest is { } expected ? digest.Matches(expected) : null);
    }

    /// <summary>Returns the copy after the records, and one batch for each: all servers must end their batches at the same zxids.</summary>
    public (TreeCopy Copy, TxnBatch[] Batches) After(IReadOnlyList<LogRecord> records, BatchEncoder encoder)
    {
        var (translator, agree) = (new TxnTranslator(Tree.Edit(), Digest), DigestsAgree);
        var batches = new TxnBatch[records.Count];
        foreach (var (index, record) in records.Index())
        {
            encoder.Add(translator.Apply(record));
            batches[index] = encoder.Finish();
            agree = record.Digest is { } expected ? translator.Digest.Matches(expected) : agree;
        }

        return (new TreeCopy(translator.Commit(), translator.Digest, records.LastOrDefault() ?? Last, agree) { Epoch = Epoch }, batches);
    }
}
