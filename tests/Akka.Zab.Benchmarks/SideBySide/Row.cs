using System.Text.Json;
using Akka.Zab.Benchmarks.Fleets;
using Akka.Zab.Benchmarks.Recipes;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>One line of the table.</summary>
/// <param name="Key">What it is called on the command line and in the file of samples.</param>
/// <param name="What">What is measured, with its unit.</param>
/// <param name="HigherIsBetter">Whether more is better.</param>
/// <param name="Part">The part of the run that measures it.</param>
/// <param name="Group">A name that selects it together with similar rows; null for none.</param>
internal sealed record Row(string Key, string What, bool HigherIsBetter, Part Part, string? Group = null)
{
    public static IReadOnlyList<Row> All { get; } =
    [
        .. Ext4Rows.Rows,
        .. SlowDiskRows.Rows,
        .. FleetRows.Both.SelectMany(static fleet => fleet.Rows),
        .. TlsStorm.Rows,
        Throughput("get", "get"),
        Throughput("get-4k", "get of 4 KB"),
        Throughput("get-100k", "one get of 100 KB at a time"),
        Throughput("exists", "exists"),
        Throughput("children", "children of 64 names"),
        Throughput("mixed", "mixed, 90 % reads"),
        Throughput("set", "set"),
        Throughput("set-4k", "set of 4 KB"),
        Throughput("set-64k", "set of 64 KB"),
        Time("set-beside", "one set at a time beside 100 writers of 100 KB, p50 ms", Part.Rounds),
        Throughput("set-spread", "set, spread over 120,000 znodes"),
        Throughput("create", "create"),
        Throughput("ephemeral", "create ephemeral"),
        Throughput("multi", "multi of 10 sets"),
        Time("p99-get", "get at the default ZooKeeper's maximum rate, p99 ms", Part.Rounds),
        Time("p99-set", "set at the default ZooKeeper's maximum rate, p99 ms", Part.Rounds),
        Time("p99-mixed", "mixed at the default ZooKeeper's maximum rate, p99 ms", Part.Rounds),
        Time("set-one", "one set at a time, p50 ms", Part.Rounds),
        Time("get-one", "one get at a time, p50 ms", Part.Rounds),
        Time("set-cpu", "CPU time of all three servers for one set at a time, ms", Part.Rounds),
        Throughput("get-waiting", "get, 256 waiting clients"),
        Throughput("set-waiting", "set, 256 waiting clients"),
        Time("watch", "5,000 watchers notified, ms", Part.Rounds),
        Time("sessions", "5,000 sessions opened, s", Part.Rounds),
        Throughput("lock", "hand-offs of one lock among 9 clients"),
        Time("takeover", "holder crashed: from its session timeout to the next holder, ms", Part.Rounds),
        .. StaleReadRows.OnLoopback.Rows,
        .. StaleReadRows.Delayed.Rows,
        .. SecuredRows.Rows,
        .. DelayedWrites.Cases.Select(static one => one.Row),
        new(MutexHandOffs.Key, "hand-offs of ZabMutex or Curator, 1 ms round trip, per second", true, Part.Delay),
        new(MutexHandOffs.FreeKey, "a free ZabMutex or Curator lock, 2 ms to the server, mean ms", false, Part.Delay),
        .. RecipeRows.Rows,
        Time("p999-set", "one set at a time, p99.9 ms", Part.Tail),
        Time("max-set", "one set at a time, maximum ms", Part.Tail),
        Time("p999-after-kills", "one set at a time after three leader kills, p99.9 ms", Part.Tail),
        Time("max-after-kills", "one set at a time after three leader kills, maximum ms", Part.Tail),
        Time("p999-million", "one set at a time with a million znodes, p99.9 ms", Part.Tail),
        Time("max-million", "one set at a time with a million znodes, maximum ms", Part.Tail),
        new("kept", "leader killed: connections to surviving servers that stay open without an error, %", true, Part.Connections),
        new("disconnects", "leader killed: disconnects among the 8 clients of surviving servers, mean", false, Part.Connections),
        new("errors", "leader killed: failed requests of those clients, mean", false, Part.Connections),
        Time("gap", "leader killed: longest time without an acknowledged write, ms", Part.Gap),
        LeaderFreezes.Row,
        .. IdleRows.Rows,
        .. StartRows.Rows,
        Memory("znode", "live heap for each of a million znodes with 131 bytes of data, bytes", Part.Million),
        Memory("resident", "resident memory of a server with a million znodes, MiB", Part.Million),
        Time("restart", "restart of a killed follower with a million znodes, until it serves, s", Part.Million),
        Time("stall", "longest time without any reply during the mixed load, ms", Part.Million),
        Time("stall-server", "longest time without a reply from one server, ms", Part.Million),
        Time("stall-machine", "longest scheduling delay in the load generator meanwhile, ms", Part.Million),
    ];

    /// <summary>Whether the row measures a server's memory.</summary>
    public bool IsMemory { get; init; }

    /// <summary>The names that select this row on the command line.</summary>
    public IEnumerable<string> Names =>
    [
        "all", JsonNamingPolicy.KebabCaseLower.ConvertName($"{Part}"), Group ?? Key, Key,
        ReadmeTable.Has(Key) ? ReadmeTable.Group : Key,
    ];

    public static Row Named(string key) => All.Single(row => row.Key == key);

    /// <summary>True if the middle halves of two sorted lists of results are more than 5 % apart, against us.</summary>
    /// <remarks>A single sample says nothing about the noise, so it is never worse.</remarks>
    public bool IsWorse(double[] ours, double[] theirs) => ours.Length > 1 && theirs.Length > 1 && (HigherIsBetter
        ? UpperQuartile(ours) < 0.95 * LowerQuartile(theirs)
        : LowerQuartile(ours) > 1.05 * UpperQuartile(theirs));

    private static double LowerQuartile(double[] sorted) => sorted[sorted.Length / 4];

    private static double UpperQuartile(double[] sorted) => sorted[^(1 + (sorted.Length / 4))];

    private static Row Throughput(string key, string what) => new(key, $"{what}, per second", true, Part.Rounds);

    private static Row Time(string key, string what, Part part) => new(key, what, false, part);

    private static Row Memory(string key, string what, Part part) => new(key, what, false, part) { IsMemory = true };
}

/// <summary>What is measured together. On the command line, a part's name in kebab case selects its rows.</summary>
internal enum Part
{
    /// <summary>Writes and locks on simulated slow disks.</summary>
    Disks,

    /// <summary>File systems with a journal, on loop devices.</summary>
    Ext4,

    /// <summary>Many mostly idle sessions.</summary>
    Fleet,

    /// <summary>Many mostly idle sessions with TLS.</summary>
    FleetTls,

    /// <summary>TLS clients that connect all at once.</summary>
    Storm,

    /// <summary>Short measurements, in every round, the systems in turn.</summary>
    Rounds,

    /// <summary>The main loads with TLS.</summary>
    Tls,

    /// <summary>Writes with a delay between the servers.</summary>
    Delay,

    /// <summary>Recipes, discovery and the client actor, beside Curator.</summary>
    Recipes,

    /// <summary>The slowest of many single writes.</summary>
    Tail,

    /// <summary>What clients notice of leader kills.</summary>
    Connections,

    /// <summary>Many kills in one ensemble.</summary>
    Gap,

    /// <summary>Frozen leaders, each in a new ensemble.</summary>
    Freeze,

    /// <summary>Servers without clients.</summary>
    Idle,

    /// <summary>New processes of the servers and of the command-line client.</summary>
    Start,

    /// <summary>A large tree.</summary>
    Million,
}
