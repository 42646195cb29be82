using System.Collections.Concurrent;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>Runs each <see cref="ClusterFault"/> once with each way of downing, every time on a new site.</summary>
internal sealed class ClusterFaultRun(string work) : IDisposable
{
    private const int HostsPerSite = 8, MostSites = 30;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly Setup[] Setups =
    [
        new("Akka.NET alone", HasServers: false, IsEarly: false),
        new("Default", HasServers: true, IsEarly: false),
        new("`WithZabDowning`", HasServers: true, IsEarly: true),
    ];

    // The start of a site needs much CPU time.
    private readonly SemaphoreSlim _starting = new(1);
    private readonly ConcurrentDictionary<(ClusterFault, Setup), string> _cells = [];

    /// <summary>Prints the table.</summary>
    /// <param name="sites">How many sites run at once.</param>
    /// <exception cref="ArgumentException">There are too many sites.</exception>
    public async Task RunAsync(int sites)
    {
        if (sites > MostSites) throw new ArgumentException($"At most {MostSites} sites can run at once, not {sites}.");
        ConcurrentQueue<(ClusterFault Fault, Setup Setup)> pending = new(
            from fault in ClusterFault.Timed
            from setup in Setups
            where setup.HasServers || !fault.NeedsServers
            select (fault, setup));
        await Task.WhenAll(Enumerable.Range(0, sites).Select(async lane =>
        {
            int[] hosts = [.. Enumerable.Range((lane * HostsPerSite) + 1, HostsPerSite)];
            var network = new ServerNetwork(hosts);
            while (pending.TryDequeue(out var next))
            {
                _cells[next] = await MeasureAsync(next.Fault, next.Setup, network, hosts);
                await Console.Error.WriteLineAsync($"{next.Fault.Title}, {next.Setup.Title}: {_cells[next]}");
                await network.HealAllAsync();
            }
        }));
        Console.WriteLine($"| | {string.Join(" | ", Setups.Select(static setup => setup.Title))} |");
        Console.WriteLine($"|---|{string.Concat(Setups.Select(static _ => "---:|"))}");
        foreach (var fault in ClusterFault.Timed)
        {
            var cells = Setups.Select(setup => _cells.GetValueOrDefault((fault, setup), "–"));
            Console.WriteLine($"| {fault.Title} | {string.Join(" | ", cells)} |");
        }
    }

    public void Dispose() => _starting.Dispose();

    private static string Describe(ClusterOutcome outcome) => outcome switch
    {
        { Running: [] } => "all end",
        { Duration: not { } } => "no answer",
        { Duration: { } time } when outcome.Running.Length == outcome.Healthy.Length => $"{time.TotalSeconds:f0} s",
        { Duration: { } time } => $"{time.TotalSeconds:f0} s, {outcome.Healthy.Length - outcome.Running.Length} ended",
    };

    private async Task<string> MeasureAsync(ClusterFault fault, Setup setup, ServerNetwork network, int[] hosts)
    {
        var name = $"fault-{ClusterFault.All.Index().First(one => one.Item == fault).Index}-{Setups.IndexOf(setup)}";
        var folder = Directory.CreateDirectory(Path.Combine(work, name)).FullName;
        await using var site = new FailoverSite(
            network, folder, setup.HasServers ? hosts[..3] : [], hosts[3..(3 + Math.Max(3, fault.Nodes))],
            "", ZabEnsemble.Measured)
        {
            IsEarly = setup.IsEarly,
        };
        try
        {
            await StartAloneAsync(site);
            var outcome = await fault.RunAsync(site, Limit);
            return Describe(outcome) + (Overlaps.Find(site.Events).Count > 0 ? ", overlap" : "");
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException)
        {
            return $"failed: {e.Message}";
        }
    }

    private async Task StartAloneAsync(FailoverSite site)
    {
        await _starting.WaitAsync();
        try
        {
            await site.StartAsync();
        }
        finally
        {
            _starting.Release();
        }
    }

    /// <summary>A column of the table.</summary>
    private sealed record Setup(string Title, bool HasServers, bool IsEarly);
}
