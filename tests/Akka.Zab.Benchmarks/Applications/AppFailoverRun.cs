using System.Collections.Concurrent;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>
/// Measures how soon an application's singletons and shards answer again after the fault of their node. In a round,
/// each set-up gets a new site, which meets every fault once. Sites mostly wait, so several run at once.
/// </summary>
internal sealed class AppFailoverRun(string work) : IDisposable
{
    private const int HostsPerSite = 6, MostSites = 40;

    // An answer that has not come this long after the failover counts as lost.
    private static readonly TimeSpan _lateAnswers = TimeSpan.FromSeconds(5);

    // The start of a site needs much CPU time, so it runs neither beside another start nor beside a clean stop.
    private readonly SemaphoreSlim _busy = new(1);
    private readonly ConcurrentQueue<FailoverSample> _samples = [];
    private int _failedSites;

    /// <summary>Prints the table.</summary>
    /// <param name="rounds">The number of samples in each cell.</param>
    /// <param name="sites">How many sites run at once.</param>
    /// <exception cref="ArgumentException">There are too many sites.</exception>
    /// <exception cref="InvalidOperationException">A site has failed, so the table lacks some samples.</exception>
    public async Task RunAsync(int rounds, int sites)
    {
        if (sites > MostSites) throw new ArgumentException($"At most {MostSites} sites can run at once, not {sites}.");
        ConcurrentQueue<(AppSetup Setup, int Round)> pending =
            new(from round in Enumerable.Range(1, rounds) from setup in AppSetup.All select (setup, round));
        var lanes = Enumerable.Range(0, Math.Min(sites, pending.Count)).Select(async lane =>
        {
            int[] hosts = [.. Enumerable.Range((lane * HostsPerSite) + 1, HostsPerSite)];
            var network = new ServerNetwork(hosts);
            while (pending.TryDequeue(out var next)) await TryMeasureAsync(next.Setup, next.Round, network, hosts);
        });
        await Task.WhenAll(lanes);
        FailoverTable.Print([.. _samples]);
        if (_failedSites > 0)
            throw new InvalidOperationException($"{_failedSites} sites have failed. Set SERVER_LOGS to keep the logs.");
    }

    public void Dispose() => _busy.Dispose();

    private async Task TryMeasureAsync(AppSetup setup, int round, ServerNetwork network, int[] hosts)
    {
        var folder = Directory.CreateDirectory(Path.Combine(work, $"{setup.Name}-{round}")).FullName;
        try
        {
            await using var site = new FailoverSite(
                network, folder, setup.HasServers ? hosts[..3] : [], hosts[3..], "", ZabEnsemble.Measured)
            {
                IsEarly = setup.IsEarly,
            };
            await AloneAsync(site.StartAsync);
            // The order changes with the round, so that the faults meet both first and restarted nodes. Isolation is
            // last: when it heals, Akka's resolver can down a survivor for the isolated node's accusations.
            var (random, faults) = (new Random(round), FailoverTable.Faults.Keys.ToList());
            var rotated = Enumerable.Range(round, faults.Count).Select(index => faults[index % faults.Count]);
            foreach (var fault in rotated.OrderBy(static fault => fault == NodeFault.Isolation))
            {
                await site.UntilAsync("every node has a shard", site.Nodes, () => Task.FromResult(
                    !site.Nodes.Except(ActorKeys.Entities.Select(site.HostOf)).Any()));
                // The delay varies the fault's phase against heartbeats and gossip.
                await Task.Delay(TimeSpan.FromSeconds(1 + (3 * random.NextDouble())));
                await MeasureAsync(site, setup, fault);
            }
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException)
        {
            Interlocked.Increment(ref _failedSites);
            await Console.Error.WriteLineAsync($"{setup.Name}, round {round}: {e.Message}");
        }
        await network.HealAllAsync();
    }

    private async Task MeasureAsync(FailoverSite site, AppSetup setup, NodeFault fault)
    {
        // The oldest node has both singletons, the shard coordinator and shards, so one fault measures them all.
        var host = site.HostOf(ActorKeys.Singleton);
        Outage outage = null!;
        if (fault == NodeFault.CleanStop) await AloneAsync(FailAsync);
        else await FailAsync();
        var ended = NodeEvent.Now;
        if (fault == NodeFault.CleanStop) await Task.WhenAll(site[host].ExitAsync(), Task.Delay(_lateAnswers));
        else if (fault is not (NodeFault.Restart or NodeFault.RestartOnNewPort)) await site.KillAsync(host);
        var events = fault == NodeFault.Isolation
            ? site.Events
            : await site.RecoverAsync([.. site.Nodes.Except([host])]);
        var overlaps = Overlaps.Find(events).FindAll(overlap => overlap.New.Start > outage.Began);
        foreach (var subject in setup.Subjects)
        {
            if (outage.DurationOf([.. subject.Keys.Intersect(outage.Keys)], events) is not { } duration) continue;
            _samples.Enqueue(new FailoverSample(
                subject, fault, duration, outage.WaitsOf(subject.Keys, ended, events),
                overlaps.Count(overlap => subject.Keys.Contains(overlap.New.Key))));
            await Console.Error.WriteLineAsync($"{subject.Title}, {fault}: {duration.TotalSeconds:f1} s");
        }

        async Task FailAsync() => outage = await site.FailAsync(host, fault);
    }

    private async Task AloneAsync(Func<Task> step)
    {
        await _busy.WaitAsync();
        try
        {
            await step();
        }
        finally
        {
            _busy.Release();
        }
    }
}
