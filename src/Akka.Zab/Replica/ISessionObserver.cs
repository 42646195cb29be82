using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>Follows the lifetime of sessions in the committed transactions. Only the replica calls it.</summary>
internal interface ISessionObserver
{
    /// <summary>Reports a transaction that opens or closes a session, or has no request.</summary>
    /// <param name="txn">The transaction.</param>
    /// <param name="batch">Its batch, which has its author.</param>
    /// <param name="tree">The tree before the transaction, valid only during the call.</param>
    /// <param name="isServing">False while the server recovers or catches up.</param>
    void Applying(in LoggedTxn txn, TxnBatch batch, ZnodeTree tree, bool isServing);

    /// <summary>Reports that a snapshot has replaced the tree.</summary>
    void Reset(ZnodeTree tree);
}
