using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>What <see cref="ZooKeeperReader"/> found.</summary>
/// <param name="Tree">The znodes and sessions at ZooKeeper's last zxid, with /zookeeper/config as in a new ensemble.</param>
/// <param name="HighestEpoch">The highest epoch that any source has accepted; 0 for a standalone server.</param>
/// <param name="Chosen">The source with the latest history.</param>
/// <param name="Histories">One for each source, in the order given.</param>
/// <param name="Snapshot">The path of the snapshot that was used; null if the logs begin at the first transaction.</param>
/// <param name="Logs">The paths of the logs that were read.</param>
/// <param name="Transactions">How many transactions were replayed.</param>
/// <param name="DigestChecked">True if ZooKeeper's digest confirms the tree.</param>
/// <param name="Configuration">The old text of /zookeeper/config; empty if there was none.</param>
/// <param name="Warnings">Whole sentences for the user.</param>
internal sealed record ZooKeeperData(
    ZnodeTree Tree, long HighestEpoch, ZooKeeperSource Chosen, IReadOnlyList<SourceHistory> Histories, string? Snapshot,
    IReadOnlyList<string> Logs, long Transactions, bool DigestChecked, string Configuration, IReadOnlyList<string> Warnings);

/// <summary>How far one server's history reaches.</summary>
internal sealed record SourceHistory(ZooKeeperSource Source, long CurrentEpoch, long AcceptedEpoch, long LastZxid);
