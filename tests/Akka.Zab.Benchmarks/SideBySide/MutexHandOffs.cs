using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Contends for one lock with each system's own library: <see cref="ZabMutex"/>, or Curator's <c>InterProcessMutex</c>.
/// A holder releases at once and queues again.
/// </summary>
internal sealed class MutexHandOffs : IDisposable
{
    public const string Key = "mutex", FreeKey = "mutex-free";

    private const int ClientsPerServer = 3;

    private readonly CuratorProcess _curator = new();

    /// <summary>Curator's process, once it has started.</summary>
    public IReadOnlyList<int> Processes => _curator.Processes;

    /// <summary>Returns the hand-offs per second.</summary>
    public async Task<double> MeasureAsync(Ensemble ensemble, double seconds)
    {
        string[] hosts = [.. Enumerable.Repeat(ensemble.Hosts, ClientsPerServer).SelectMany(all => all.Split(','))];
        return (await MeasureAsync(ensemble, hosts, seconds)).PerSecond;
    }

    /// <summary>Returns the acquisitions per second and their mean time, with one client for each host.</summary>
    public Task<(double PerSecond, double Ms)> MeasureAsync(Ensemble ensemble, string[] hosts, double seconds) =>
        ensemble is ZooKeeperEnsemble
            ? _curator.MeasureAsync("mutex", hosts, seconds)
            : WithZabMutexAsync(hosts, seconds);

    public void Dispose() => _curator.Dispose();

    private static async Task<(double, double)> WithZabMutexAsync(string[] hosts, double seconds)
    {
        var clients = await Task.WhenAll(hosts.Select(host => ZabClient.ConnectAsync(host)));
        var (handOffs, lastToken, waited, watch) = (0, 0L, 0L, Stopwatch.StartNew());
        await Task.WhenAll(clients.Select(async zab =>
        {
            var mutex = new ZabMutex(zab, "/mutex");
            while (watch.Elapsed.TotalSeconds < seconds)
            {
                var asked = watch.Elapsed;
                await using var hold = await mutex.AcquireAsync();
                Interlocked.Add(ref waited, (watch.Elapsed - asked).Ticks);
                if (Interlocked.Exchange(ref lastToken, hold.FencingToken) >= hold.FencingToken)
                    throw new InvalidDataException($"{hold.Path} was granted the lock out of order.");
                Interlocked.Increment(ref handOffs);
            }
        }));
        var perSecond = handOffs / watch.Elapsed.TotalSeconds;
        foreach (var zab in clients)
            await zab.DisposeAsync();
        return (perSecond, TimeSpan.FromTicks(waited).TotalMilliseconds / handOffs);
    }
}
