using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>Turns a transaction into the changes of single znodes.</summary>
internal static class TxnChanges
{
    /// <summary>Returns the changes in the order in which they are applied, each with the ACL that it assigns, if any.</summary>
    public static IEnumerable<(HistoryChange Change, IReadOnlyList<Acl>? Acl)> Of(LoggedTxn txn, TxnAuthor? author = null)
    {
        var header = txn.Header;
        // An operator who ends a session sends no request in it, but is recorded as the author.
        var sessionEnd = header.RequestId == 0 && author is null ? HistoryOperation.SessionExpired : HistoryOperation.SessionClosed;
        // The leader deletes without a request when it reaps, and when a session has more ephemeral znodes than one transaction can name.
        var deletion = header.RequestId != 0 ? HistoryOperation.Delete : header.SessionId == 0 ? HistoryOperation.AutoDelete : sessionEnd;
        return OfPart(txn.Body);

        IEnumerable<(HistoryChange, IReadOnlyList<Acl>?)> OfPart(Txn part) => part switch
        {
            CreateTxn create =>
                [(Change(header, HistoryOperation.Create, create.Path, 0, create.Data?.Length ?? 0), create.Acl)],
            SetDataTxn set =>
                [(Change(header, HistoryOperation.SetData, set.Path, set.Version, set.Data?.Length ?? 0), null)],
            SetAclTxn set => [(Change(header, HistoryOperation.SetAcl, set.Path, set.AclVersion), set.Acl)],
            DeleteTxn delete => [(Change(header, deletion, delete.Path), null)],
            ReconfigTxn reconfig =>
                [(Change(header, HistoryOperation.Reconfigure, PathRules.Config, null, reconfig.Config.Length), null)],
            CloseSessionTxn close =>
                close.Ephemerals.Select(path => (Change(header, sessionEnd, path), (IReadOnlyList<Acl>?)null)),
            MultiTxn multi => multi.Parts.SelectMany(OfPart),
            SetSequenceTxn or CheckTxn or RefusalTxn or OpenSessionTxn or ReadmitTxn => [],
        };
    }

    private static HistoryChange Change(
        TxnHeader header, HistoryOperation operation, string path, int? version = null, int? bytes = null) =>
        new(header.Zxid, HistoryCodec.TimeOf(header.Time), operation, path)
        {
            SessionId = header.SessionId,
            Version = version,
            DataLength = bytes,
        };
}
