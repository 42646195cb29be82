using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>
/// Translates ZooKeeper's transactions into this product's, and applies them. It computes ZooKeeper's digest from the resulting tree,
/// so a matching digest also confirms the translation.
/// </summary>
internal sealed class TxnTranslator(TreeEdit edit, TreeDigest digest)
{
    public TreeDigest Digest => digest;

    /// <summary>True if an ephemeral znode was created for a session that is not open.</summary>
    public bool CreatedOrphan { get; private set; }

    public ZnodeTree Commit() => edit.Commit();

    /// <summary>Applies the next record. A failed write becomes a transaction without effect, because it has taken a zxid.</summary>
    public LoggedTxn Apply(LogRecord record)
    {
        var header = new TxnHeader(record.Zxid, record.Time, record.Session, RequestId: 0);
        edit.ApplyUnanswered(new LoggedTxn(header, CheckTxn.Instance));
        var parts = new Txn[record.Changes.Count];
        for (var i = 0; i < parts.Length; i++)
        {
            parts[i] = Translate(record.Changes[i], record.Session);
            var paths = ChangedBy(parts[i]);
            var before = Array.ConvertAll(paths, ShareOf);
            edit.ApplyPart(header, parts[i]);
            for (var p = 0; p < paths.Length; p++)
                digest = digest.Replace(before[p], ShareOf(paths[p]));
        }

        return new LoggedTxn(header, parts is [not CheckTxn and var only] ? only : new MultiTxn(parts));
    }

    private static string[] ChangedBy(Txn txn) => txn switch
    {
        CreateTxn create => [create.Path, ZnodePath.Parent(create.Path)],
        DeleteTxn delete => [delete.Path, ZnodePath.Parent(delete.Path)],
        SetDataTxn set => [set.Path],
        SetAclTxn set => [set.Path],
        CloseSessionTxn close => [.. close.Ephemerals.Union(close.Ephemerals.Select(ZnodePath.Parent))],
        OpenSessionTxn or CheckTxn or MultiTxn or SetSequenceTxn or RefusalTxn or ReconfigTxn or ReadmitTxn => [],
    };

    private static string PathOf(byte[] path) => path.Length == 0 ? "/" : Encoding.UTF8.GetString(path);

    private Txn Translate(LoggedChange change, long session) => change switch
    {
        LoggedChange.Create create => Create(create, session),
        LoggedChange.Delete delete => new DeleteTxn(PathOf(delete.Path)),
        LoggedChange.SetData set when PathOf(set.Path) is not PathRules.Config and var path =>
            new SetDataTxn(path, TreeConversion.DataToStore(path, set.Data), set.Version),
        LoggedChange.SetAcl set when PathOf(set.Path) is not PathRules.Config and var path => new SetAclTxn(path, set.Acl, set.Aversion),
        // The znode /zookeeper/config describes the new ensemble.
        LoggedChange.SetData or LoggedChange.SetAcl => CheckTxn.Instance,
        LoggedChange.OpenSession open => new OpenSessionTxn(SessionPassword.Of(session), open.TimeoutMs),
        LoggedChange.CloseSession close =>
            new CloseSessionTxn([.. close.Ephemerals.Select(PathOf).Union(edit.EphemeralsOf(session)).Order(StringComparer.Ordinal)]),
    };

    private CreateTxn Create(LoggedChange.Create create, long session)
    {
        var path = PathOf(create.Path);
        var lifetime = create.Owner == session ? 0 : StoredOwner.LifetimeOf(create.Owner);
        CreatedOrphan |= lifetime == 0 && create.Owner != 0 && !edit.Glance().TryGetSession(create.Owner, out _);
        return new CreateTxn(
            path, TreeConversion.DataToStore(path, create.Data), create.Acl, lifetime == 0 ? create.Owner : 0,
            create.ParentCreations, lifetime);
    }

    private (uint Utf8, uint Ascii) ShareOf(string path) => edit.Glance().TryGet(path, out var znode)
        ? TreeDigest.ShareOf(path == "/" ? [] : Encoding.UTF8.GetBytes(path), znode.DataInPlace, StoredStat.Of(znode))
        : default;
}
