using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Benchmarks;

/// <summary>Measures the time until all partitions run in even shares, on three servers.</summary>
internal sealed class PartitionsBenchmark(int count, int workers)
{
    private readonly int[] _running = new int[workers + 1];
    private readonly List<Task> _runs = [];
    private int _starts;

    public async Task RunAsync(string folder)
    {
        await using var ensemble = new ZabEnsemble(folder);
        await ensemble.StartAsync(new Shape(Servers: 3));
        var zabs = await Task.WhenAll(_running.Select(_ => ZabClient.ConnectAsync(ensemble.Hosts)));
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        Console.WriteLine($"| {count:n0} partitions | settled after | partitions started |");
        Console.WriteLine("|---|---:|---:|");
        await MeasureAsync($"{workers} workers start together", zabs[..workers], stop.Token);
        await MeasureAsync("one more joins", zabs[workers..], stop.Token);
        await stop.CancelAsync();
        await Task.WhenAll(_runs).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var zab in zabs) await zab.DisposeAsync();
    }

    private async Task MeasureAsync(string name, ZabClient[] joining, CancellationToken cancellationToken)
    {
        var (starts, watch) = (_starts, Stopwatch.StartNew());
        foreach (var zab in joining)
        {
            var worker = _runs.Count;
            _runs.Add(new ZabPartitions(zab, "/work", $"worker-{worker}", count)
                .RunAsync((_, _, stop) => WorkAsync(worker, stop), cancellationToken));
        }
        while (_running[.._runs.Count] is var shares && (shares.Sum() != count || shares.Max() - shares.Min() > 1))
            await (_runs.Find(static run => run.IsFaulted) ?? Task.Delay(10, cancellationToken));
        Console.WriteLine($"| {name} | {watch.Elapsed.TotalSeconds:f2} s | {_starts - starts:n0} |");
    }

    private async Task WorkAsync(int worker, CancellationToken stop)
    {
        Interlocked.Increment(ref _starts);
        Interlocked.Increment(ref _running[worker]);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _running[worker]);
    }
}
