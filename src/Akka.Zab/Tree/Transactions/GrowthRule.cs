namespace Akka.Zab.Tree;

/// <summary>
/// Decides whether a transaction may grow the tree. Transactions that do not add to its <see cref="Footprint"/> always may,
/// so that a tree above its limit can be cleaned up.
/// </summary>
internal static class GrowthRule
{
    /// <summary>Small ephemeral znodes and their containers may exceed the limit by this part of it, so that locks keep working.</summary>
    private const int EphemeralReserve = 16;

    private const int SmallEphemeralBytes = 4096;

    /// <summary>True if the transaction would grow the tree to more than the limit.</summary>
    /// <param name="head">The speculative tree, which is left unchanged.</param>
    /// <param name="header">The transaction's header.</param>
    /// <param name="txn">A transaction that is valid for the tree.</param>
    /// <param name="maxBytes">The limit.</param>
    public static bool Forbids(TreeEdit head, in TxnHeader header, Txn txn, long maxBytes)
    {
        var before = head.Footprint;
        var most = Footprint.MostAddedBy(txn);
        if (most == 0 || most <= maxBytes - before)
            return false;

        var savepoint = head.Save();
        head.ApplyPart(header, txn);
        var after = head.Footprint;
        head.Undo(savepoint);

        var reserve = AddsOnly(txn, static create => EvictionReserve.Admits(create.Path, create.Data))
            ? maxBytes / EvictionReserve.TreeDivisor
            : after - before <= SmallEphemeralBytes && AddsOnly(txn, IsEphemeral) ? maxBytes / EphemeralReserve : 0;
        return after > before && after - reserve > maxBytes;
    }

    /// <summary>The index of the operation that the refusal of a multi is reported for: the largest.</summary>
    public static int LargestPart(MultiTxn multi) =>
        multi.Parts.Index().MaxBy(static part => Footprint.MostAddedBy(part.Item)).Index;

    private static bool IsEphemeral(CreateTxn create) =>
        create.EphemeralOwner != 0 || create.Lifetime == HeadStat.Container;

    private static bool AddsOnly(Txn txn, Func<CreateTxn, bool> matches) => txn switch
    {
        CreateTxn create => matches(create),
        MultiTxn multi => Array.TrueForAll(multi.Parts, part => AddsOnly(part, matches)),
        _ => Footprint.MostAddedBy(txn) == 0,
    };
}
