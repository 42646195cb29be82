using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Server.Tests.Costs;

/// <summary>
/// What an operation costs, in what can be counted on any machine: bytes that the servers allocate, and system calls that
/// they make. Each bound is about one and a half times what was counted when it was set, with a build for debugging, whose
/// async methods allocate more than those of a release; and each is compared with the least of several counts, because
/// whatever else happens in a server meanwhile can only add.
/// </summary>
[Trait("Tier", "System")]
public sealed class CostTests(CostTests.Ensemble ensemble, ITestOutputHelper output) : IClassFixture<CostTests.Ensemble>
{
    const int Counts = 3;

    /// <summary>
    /// Calls that threads make to wait and to wake each other. How many there are depends on who is awake already, and so
    /// on the machine, more than the others do.
    /// </summary>
    static readonly HashSet<string> _waiting =
        ["futex", "sched_yield", "epoll_wait", "epoll_pwait", "poll", "ppoll", "clock_nanosleep", "nanosleep", "restart_syscall"];

    /// <summary>
    /// Calls by which the runtime gets memory for what it compiles and collects, and those by which a server counts its open
    /// files when it is asked how it is. They come as time goes by, whatever the operations are: more on a slow machine.
    /// </summary>
    static readonly HashSet<string> _byTheClock = ["mmap", "munmap", "mprotect", "madvise", "stat", "lstat", "getdents64"];

    /// <summary>One ensemble for all of these tests, warmed up: what is compiled late would be counted otherwise.</summary>
    public sealed class Ensemble : IAsyncLifetime
    {
        const int WarmUpWindows = 30;
        const int Tries = 5;

        ServerProcesses? _servers;
        SteadyLoad? _load;

        internal ServerProcesses Servers => _servers!;

        public async Task InitializeAsync()
        {
            _servers = await ServerProcesses.StartAsync();
            foreach (var every in (int[])[0, 1, 10])
            {
                await MeasureAsync(load =>
                {
                    load.Run(WarmUpWindows, every);
                    return Task.FromResult(0.0);
                });
            }
        }

        public async Task DisposeAsync()
        {
            _load?.Dispose();
            if (_servers is not null) await _servers.DisposeAsync();
        }

        /// <summary>
        /// Measures, and measures again if a connection was ended meanwhile: on a machine that gives a server no time for
        /// seconds, the servers elect anew.
        /// </summary>
        internal async Task<T> MeasureAsync<T>(Func<SteadyLoad, Task<T>> measure)
        {
            for (var tried = 1; ; tried++)
            {
                try
                {
                    _load ??= await SteadyLoad.OpenAsync(Servers.Ports);
                    return await measure(_load);
                }
                catch (Exception e) when (SteadyLoad.IsBroken(e) && tried < Tries)
                {
                    _load?.Dispose();
                    _load = null;
                }
            }
        }
    }

    /// <summary>
    /// A read makes nothing, but for the few windows that pass the session: 280 bytes each. A write is decoded, sent to
    /// the leader, encoded, sent to two, journalled by three, and put into three trees: 6,800 to 7,000 bytes, of which more
    /// than half are Akka.Remote's and Akka.Persistence's. Of ten requests one writes, and what a batch costs is shared by
    /// few: 1,590 to 1,690.
    /// </summary>
    [Theory]
    [InlineData("get", 0, 100, 200)]
    [InlineData("mixed", 10, 30, 2000)]
    [InlineData("set", 1, 20, 8500)]
    public async Task An_operation_allocates_only_so_many_bytes_on_all_servers(string what, int every, int windows, int bytes)
    {
        var least = double.MaxValue;
        for (var i = 0; i < Counts; i++)
        {
            var each = await ensemble.MeasureAsync(async load =>
            {
                var before = await AllocatedAsync();
                var operations = load.Run(windows, every);
                return (await AllocatedAsync() - before) / (double)operations;
            });
            output.WriteLine($"{what}: {each:f0} bytes an operation");
            least = Math.Min(least, each);
        }
        Assert.True(least <= bytes, $"{what}: {least:f0} bytes an operation, more than {bytes}.");
    }

    /// <summary>
    /// A window of 64 reads is received by one call and answered by one. The rest is what a server does anyway.
    /// </summary>
    [ToolFact(SystemCalls.Strace)]
    public Task A_thousand_reads_make_few_system_calls()
        => CountAsync("get", every: 0, windows: 120, working: 75, all: 400);

    /// <summary>A window is one batch of six writes, and costs 80 calls: 1,280 to 1,750, and 5,200 to 5,700.</summary>
    [ToolFact(SystemCalls.Strace)]
    public Task A_thousand_requests_of_which_a_tenth_write_make_few_system_calls()
        => CountAsync("mixed", every: 10, windows: 20, working: 1800, all: 7000);

    /// <summary>
    /// A window is one batch of 64 writes, and costs at most 130 calls on three servers: 1,860 to 2,200, and
    /// 3,200 to 5,400.
    /// </summary>
    [ToolFact(SystemCalls.Strace)]
    public Task A_thousand_writes_make_few_system_calls()
        => CountAsync("set", every: 1, windows: 20, working: 3300, all: 8000);

    /// <summary>
    /// A request that comes alone passes its actors on the thread that received it. A read puts one thread to sleep, or two;
    /// it were eleven when each actor had a thread woken for it. A write of three servers puts some 22 to sleep, where it
    /// were 150.
    /// </summary>
    [Theory]
    [InlineData("get", 0, 3000, 5)]
    [InlineData("set", 1, 300, 45)]
    public async Task A_request_that_comes_alone_puts_few_threads_to_sleep(string what, int every, int windows, int most)
    {
        var least = double.MaxValue;
        for (var i = 0; i < Counts; i++)
        {
            var each = await ensemble.MeasureAsync(load =>
            {
                var before = Sleeps();
                var operations = load.Run(windows, every, window: 1);
                return Task.FromResult((Sleeps() - before) / (double)operations);
            });
            output.WriteLine($"{what}: {each:f1} times an operation");
            least = Math.Min(least, each);
        }
        Assert.True(least <= most, $"{what}: {least:f1} threads fell asleep for an operation, more than {most}.");
    }

    /// <summary>How often threads of the servers have waited for something so far; those that have ended are left out.</summary>
    long Sleeps() => Enumerable.Range(1, 3)
        .SelectMany(id => Directory.GetDirectories($"/proc/{ensemble.Servers.ProcessOf(id)}/task"))
        .Sum(thread =>
        {
            const string key = "voluntary_ctxt_switches:";
            try
            {
                var line = File.ReadLines($"{thread}/status").Single(line => line.StartsWith(key, StringComparison.Ordinal));
                return long.Parse(line.AsSpan(key.Length), CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                return 0;
            }
        });

    async Task CountAsync(string what, int every, int windows, int working, int all)
    {
        int[] processes = [.. Enumerable.Range(1, 3).Select(ensemble.Servers.ProcessOf)];
        var (leastWorking, leastAll) = (double.MaxValue, double.MaxValue);
        for (var i = 0; i < Counts; i++)
        {
            var (thousands, calls) = await ensemble.MeasureAsync(async load =>
            {
                using var counter = await SystemCalls.AttachAsync(processes);
                var operations = load.Run(windows, every);
                var counted = await counter.StopAsync();
                return (operations / 1000.0, counted.Where(call => !_byTheClock.Contains(call.Key)).ToDictionary());
            });
            var total = calls.Values.Sum() / thousands;
            var work = calls.Where(call => !_waiting.Contains(call.Key)).Sum(call => call.Value) / thousands;
            output.WriteLine($"{what}: {work:f0} of {total:f0} for 1,000 operations; {string.Join(", ", calls)}");
            leastWorking = Math.Min(leastWorking, work);
            leastAll = Math.Min(leastAll, total);
        }
        Assert.True(
            leastWorking <= working && leastAll <= all,
            $"{what}: {leastAll:f0} system calls for 1,000 operations, of which {leastWorking:f0} neither wait nor wake; "
            + $"at most {all} and {working}.");
    }

    async Task<long> AllocatedAsync()
    {
        const string key = "zk_gc_allocated_bytes\t";
        long sum = 0;
        foreach (var port in ensemble.Servers.Ports)
        {
            var answer = await WordClient.AskAsync("127.0.0.1", port, "mntr", TimeSpan.FromSeconds(30), CancellationToken.None);
            var line = answer!.Split('\n').Single(line => line.StartsWith(key, StringComparison.Ordinal));
            sum += long.Parse(line.AsSpan(key.Length), CultureInfo.InvariantCulture);
        }
        return sum;
    }
}
