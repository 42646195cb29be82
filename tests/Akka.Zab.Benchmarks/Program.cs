using System.Globalization;
using System.Runtime.InteropServices;
using Akka.Zab.Benchmarks;
using Akka.Zab.Benchmarks.Applications;
using Akka.Zab.Benchmarks.Backups;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Failures;
using Akka.Zab.Benchmarks.Following;
using Akka.Zab.Benchmarks.RuntimeParts;
using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.Benchmarks.Soak;

const string usage = """
    usage: zab-benchmarks MODE ...
      side-by-side [ROUNDS] [SECS] [ROW...]      compare with Apache ZooKeeper; see the script side-by-side
      table FILE...                              print the table from the samples of earlier side-by-side runs
      readme-table FILE...                       print README's table from those samples
      chart FILE...                              print the headline rows of those samples as an SVG chart
      silent-leader [SYSTEM[=FAULTS]...]         the time without writes after the leader freezes or is cut off:
                                                 zab=20, etcd=20, zookeeper=4; needs root
      app-failover [ROUNDS=3] [SITES=3]          the time until an application's singletons and shards answer again,
                                                 beside Akka.NET alone; SITES applications run at once; needs root
      app-failover cluster [SITES=3]             the same after faults of the cluster, by way of downing; needs root
      stability [MINUTES=10] [PART...]           needless elections, and the CPU time of idle servers: idle, pause-all,
                                                 pause-one, flapping, distant, load; needs root
      soak [MINUTES=60]                          heap, threads and descriptors under churn; fails unless they level off
      runtime [ROUNDS=4] [PART...]               the defaults, and each runtime part switched back to Akka.NET's own: transport,
                                                 dispatch, journal-thread, scheduler, journal, snapshots
      stores [ROUNDS=5]                          writes on SQLite and PostgreSQL, with our plug-ins and unmodified ones
      backup [ZNODES...]                         time and memory of zab restore, backup, verify, export and import;
                                                 a million znodes by default
      migrate [ZNODES...]                        time and memory of zab migrate to-zookeeper and from-files; a million by default
      cut-over [ZNODES=1000000]                  the time without writes in a live migration from three ZooKeeper servers
      history [TRANSACTIONS=1000000]             the time to the first row of a history query
      history-cost [ROUNDS=10] [SECS=3]          writes with the history on and off
      follow [SECS=2]                            the delay and cost of one update for Follow, beside Curator's cache
      singleton [ROUNDS=3]                       round trips through the singleton's proxy, beside Akka.NET's
      fence [TURNS=2000]                         what the check of a lease or term adds to each message of an actor
      leases [COUNT=1000]                        the time for that many leases to change their owner
      lock-names [PER-SECOND=2000] [MINUTES=2]   the tree's size and a bystander's writes, with a lock for each order
      partitions [COUNT=5000] [WORKERS=50]       the time until partitions are shared evenly
      testkit [ROUNDS=20]                        the start of a TestEnsemble, a test of a lock under expiry, and a failover
      waiters [COUNT...]                         client allocations for that many waiters on one lock
    Needs gcc and libzookeeper-st-dev for the load generators in Load. Data goes to a folder in WORK_DIR, by default /tmp.
    """;

CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
try
{
    return await RunAsync(args);
}
catch (Exception e) when (e is ArgumentException or FormatException or InvalidOperationException or IOException
    or UnauthorizedAccessException)
{
    await Console.Error.WriteLineAsync(e.Message);
    return 2;
}

static async Task<int> RunAsync(string[] args)
{
    switch (args)
    {
        case ["backup", .. var rest]:
            await InFolderAsync(work => BackupRun.RunAsync(rest.Length > 0 ? [.. rest.Select(count => Number([count], 0, 0))] : [1_000_000], work));
            return 0;
        case ["migrate", .. var rest]:
            await InFolderAsync(work => MigrateRun.RunAsync(rest.Length > 0 ? [.. rest.Select(count => Number([count], 0, 0))] : [1_000_000], work));
            return 0;
        case ["cut-over", .. var rest] when rest.Length <= 1:
            await InFolderAsync(work => CutOverRun.RunAsync(Number(rest, 0, 1_000_000), work));
            return 0;
        case ["history", .. var rest] when rest.Length <= 1:
            await InFolderAsync(work => HistoryQueryRun.RunAsync(Number(rest, 0, 1_000_000), work));
            return 0;
        case ["history-cost", .. var rest] when rest.Length <= 2:
            await InFolderAsync(work => HistoryCostRun.RunAsync(Number(rest, 0, 10), Number(rest, 1, 3), work));
            return 0;
        case ["follow", .. var rest] when rest.Length <= 1:
            await InFolderAsync(work => FollowRun.RunAsync(Number(rest, 0, 2), work));
            return 0;
        case ["singleton", .. var rest] when rest.Length <= 1:
            await SingletonBenchmark.RunAsync(Number(rest, 0, 3));
            return 0;
        case ["fence", .. var rest] when rest.Length <= 1:
            await FenceBenchmark.RunAsync(Number(rest, 0, 2000));
            return 0;
        case ["leases", .. var rest] when rest.Length <= 1:
            await LeaseBenchmark.RunAsync(Number(rest, 0, 1000));
            return 0;
        case ["lock-names", .. var rest] when rest.Length <= 2:
            await InFolderAsync(work => LockNamesBenchmark.RunAsync(Number(rest, 0, 2000), Number(rest, 1, 2), work));
            return 0;
        case ["partitions", .. var rest] when rest.Length <= 2:
            await InFolderAsync(new PartitionsBenchmark(Number(rest, 0, 5000), Number(rest, 1, 50)).RunAsync);
            return 0;
        case ["testkit", .. var rest] when rest.Length <= 1:
            await TestKitBenchmark.RunAsync(Number(rest, 0, 20));
            return 0;
        case ["waiters", .. var rest]:
            await InFolderAsync(work => WaitersBenchmark.RunAsync(
                rest.Length > 0 ? [.. rest.Select(count => Number([count], 0, 0))] : [100, 1000, 3000], work));
            return 0;
        case ["runtime", .. var rest]:
            await InFolderAsync(work => RuntimePartsRun.RunAsync(Number(rest, 0, 4), rest.Length > 1 ? rest[1..] : [], work));
            return 0;
        case ["stores", .. var rest] when rest.Length <= 1:
            await InFolderAsync(work => StoresRun.RunAsync(Number(rest, 0, 5), work));
            return 0;
        case ["silent-leader" or "stability", ..]:
        case ["app-failover", ..] when args.Length <= 3:
            var exitCode = 0;
            await InFolderAsync(async work => exitCode = await Namespaces.RunAsync(work, args));
            return exitCode;
        case [Namespaces.Mode, var work, "silent-leader", .. var rest]:
            await SilentLeaderRun.RunAsync(rest, Namespaces.CreateNetwork(), work);
            return 0;
        case [Namespaces.Mode, var work, "app-failover", "cluster", .. var rest]:
            Namespaces.Enter();
            using (var run = new ClusterFaultRun(work))
                await run.RunAsync(Number(rest, 0, 3));
            return 0;
        case [Namespaces.Mode, var work, "app-failover", .. var rest]:
            Namespaces.Enter();
            using (var run = new AppFailoverRun(work))
                await run.RunAsync(Number(rest, 0, 3), Number(rest, 1, 3));
            return 0;
        case [Namespaces.Mode, var work, "stability", .. var rest]:
            var hasMinutes = rest is [[>= '0' and <= '9', ..], ..];
            await StabilityRun.RunAsync(
                hasMinutes ? Number(rest, 0, 0) : 10, hasMinutes ? rest[1..] : rest, Namespaces.CreateNetwork(), work);
            return 0;
        case ["soak", .. var rest] when rest.Length <= 1:
            var (duration, passed) = (TimeSpan.FromMinutes(Number(rest, 0, 60)), false);
            await InFolderAsync(async work => passed = await SoakRun.RunAsync(duration, work));
            return passed ? 0 : 1;
        case ["side-by-side", .. var rest]:
            var rows = SideBySideRun.Select(rest.Length > 2 ? rest[2..] : []);
            var measured = new Samples(Setting("SAMPLES", Path.GetFullPath("side-by-side.tsv")));
            await InFolderAsync(work => SideBySideRun.RunAsync(
                new Settings(Number(rest, 0, 3), Number(rest, 1, 3), rows),
                work,
                measured,
                $"tests/Akka.Zab.Benchmarks/side-by-side {string.Join(' ', rest)}".TrimEnd()));
            if (rest.Contains(ReadmeTable.Group) && measured.Releases.Count > 0)
            {
                Console.WriteLine();
                ReadmeTable.Print(measured);
            }

            return 0;
        case ["table" or "readme-table" or "chart", .. var files] when files.Length > 0:
            var samples = new Samples(null);
            foreach (var one in files)
                samples.Read(one);
            if (args[0] == "chart")
                Console.WriteLine(Chart.Draw(samples));
            else if (args[0] == "readme-table")
                ReadmeTable.Print(samples);
            else
                Table.Print(samples);
            return 0;
        default:
            await Console.Error.WriteLineAsync(usage);
            return 2;
    }
}

static int Number(string[] args, int index, int otherwise) =>
    args.Length <= index ? otherwise
    : int.TryParse(args[index], out var value) && value > 0 ? value
    : throw new ArgumentException($"\"{args[index]}\" is not a number above 0.");

static string Setting(string variable, string otherwise) =>
    Environment.GetEnvironmentVariable(variable) is { Length: > 0 } given ? given : otherwise;

static async Task InFolderAsync(Func<string, Task> run)
{
    var folder = Path.Combine(Ensemble.WorkDir, $"zab-bench-{Environment.ProcessId}");
    Directory.CreateDirectory(folder);
    PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];
    var registrations = signals.Select(signal => PosixSignalRegistration.Create(signal, _ =>
    {
        Ensemble.KillAll();
        Delete(folder);
        Environment.Exit(1);
    })).ToArray();
    try
    {
        await run(folder);
    }
    finally
    {
        Delete(folder);
        foreach (var registration in registrations)
            registration.Dispose();
    }
}

static void Delete(string folder)
{
    try
    {
        Directory.Delete(folder, recursive: true);
    }
    catch (IOException e)
    {
        Console.Error.WriteLine($"Could not delete {folder}: {e.Message}");
    }
}
