using System.Text;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Tree;

namespace Akka.Zab;

/// <summary>
/// Divides the memory of a server among the tree and the buffers: the value of each size whose setting is <c>auto</c>. All
/// sizes are in bytes.
/// </summary>
/// <param name="Available">The heap memory that the server may use.</param>
/// <param name="Members">How many servers forward writes to the leader.</param>
internal sealed record MemoryBudget(long Available, int Members)
{
    private const long MiB = 1 << 20;

    /// <summary>The actor system, the ports, and the buffers that do not scale.</summary>
    private const long Fixed = 48 * MiB;

    /// <summary>
    /// A quarter: a server that catches up by snapshot holds its old tree, the new one, and the chunks of the new one. The last
    /// quarter is for the buffers below.
    /// </summary>
    public long MaxTree => Math.Max((Available - Fixed) / 4, Available / 16);

    /// <summary>The two quarters that a server needs to catch up by snapshot, while it serves no clients.</summary>
    public long MaxWatches => 2 * MaxTree;

    /// <summary>Writes that wait at the leader.</summary>
    public long MaxWaiting => Share(8, 256 * MiB);

    /// <summary>
    /// Requests in flight on the client port. Those of all servers fit into <see cref="MaxWaiting"/> together, so ZooKeeper
    /// clients are slowed down and not refused.
    /// </summary>
    public long MaxOutstanding => Share(8 * (Math.Max(3, Members) + 1), 256 * MiB);

    /// <summary>Writes in flight of Akka clients; more than the window of one client.</summary>
    public long MaxAkkaWrites => Math.Max(Available / 16, 10 * MiB);

    /// <summary>Requests, or replies, in flight of one Akka client in another process. A single one may be larger.</summary>
    public int AkkaWindow => (int)Math.Clamp(Available / 512, 256 << 10, ClientLink.Window);

    /// <summary>The number of Akka clients in other processes, at about the cost of a ZooKeeper client.</summary>
    public long MaxAkkaConnections => Available / (32 << 10);

    /// <summary>Frames in the Akka port's buffers, except those of servers. The longest reply must fit.</summary>
    public long MaxAkkaBuffers => Math.Max(Available / 4, 32 * MiB);

    /// <summary>The number of sessions. That is room for the clients of several servers, at under 1 KiB each.</summary>
    public long MaxSessions => Available / (4 << 10);

    /// <summary>The number of open console pages.</summary>
    public int MaxConsolePages => (int)Math.Clamp(Available / (4 * MiB), 16, 1000);

    /// <summary>Replies and events that wait for slow clients.</summary>
    public long MaxWaitingOutput => Available / 6;

    /// <summary>The text of a list of all watches or ephemeral znodes. Building it takes several times that.</summary>
    public long MaxListing => Math.Min(Available / 16, 512 * MiB);

    /// <summary>Proposals that are not committed yet.</summary>
    public long MaxProposed => Share(64, 8 * MiB);

    public long MaxBehind => Share(8, 64 * MiB);

    public long HistoryInMemory => Share(64, 8 * MiB);

    public long ChangeLogBytes => Share(64, ChangeLog.DefaultBytes);

    /// <summary>How much of its journal a starting server holds in memory, beside the tree.</summary>
    public long MaxReplay => Available / 8;

    /// <summary>Committed batches that wait for the writer of the history, or for that of the backups.</summary>
    public long ArchiveQueue => Share(32, 64 * MiB);

    public long HistoryOnDisk => Share(16, 64 * MiB);

    public long SnapshotEvery => Share(8, 256 * MiB);

    /// <summary>How much is encoded for a ZooKeeper client before it has to read some of it.</summary>
    public int ReplyBuffer => (int)Math.Clamp(Available / 4096, 32 << 10, 512 << 10);

    /// <summary>Reads <c>akka.zab.memory.available</c>.</summary>
    /// <exception cref="ConfigurationException">The setting is invalid.</exception>
    public static MemoryBudget Read(SettingsReader reader, int members) => new(
        reader.Is("memory.available", "auto")
            ? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes
            : reader.Bytes("memory.available", 32 * MiB, 16L << 40),
        members);

    /// <summary>The section <c>akka.zab</c> with a size in the place of each <c>auto</c> that depends on memory.</summary>
    public Config Resolve(Config section)
    {
        (string Key, long Bytes)[] sizes =
        [
            ("memory.max-tree", MaxTree), ("batch.max-waiting", MaxWaiting), ("client-port.max-outstanding-bytes", MaxOutstanding),
            ("max-behind", MaxBehind), ("history-in-memory", HistoryInMemory), ("history-on-disk", HistoryOnDisk),
            ("snapshot.every-bytes", SnapshotEvery), ("memory.max-watches", MaxWatches),
        ];
        var reader = new SettingsReader(section, ZabSettings.Path);
        var lines = new StringBuilder();
        foreach (var (key, bytes) in sizes)
        {
            if (reader.Is(key, "auto"))
                lines.AppendLine(FormattableString.Invariant($"{key} = {bytes}b"));
        }

        return lines.Length == 0 ? section : ConfigurationFactory.ParseString(lines.ToString()).WithFallback(section);
    }

    private long Share(int parts, long most) => Math.Clamp(Available / parts, MiB, most);
}
