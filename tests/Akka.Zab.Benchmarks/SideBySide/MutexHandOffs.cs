using System.Diagnostics;
using System.Globalization;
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

    // These follow ZK_CLASSPATH, so a Curator there takes precedence.
    private static readonly string[] DebianJars = ["curator-client", "curator-framework", "curator-recipes", "guava"];

    private Process? curator;

    /// <summary>Curator's process, once it has started.</summary>
    public IReadOnlyList<int> Processes => curator is null ? [] : [curator.Id];

    /// <summary>Returns the hand-offs per second.</summary>
    public async Task<double> MeasureAsync(Ensemble ensemble, double seconds)
    {
        string[] hosts = [.. Enumerable.Repeat(ensemble.Hosts, ClientsPerServer).SelectMany(all => all.Split(','))];
        return (await MeasureAsync(ensemble, hosts, seconds)).PerSecond;
    }

    /// <summary>Returns the acquisitions per second and their mean time, with one client for each host.</summary>
    public Task<(double PerSecond, double Ms)> MeasureAsync(Ensemble ensemble, string[] hosts, double seconds) =>
        ensemble is ZooKeeperEnsemble ? WithCuratorAsync(hosts, seconds) : WithZabMutexAsync(hosts, seconds);

    public void Dispose()
    {
        curator?.Kill();
        curator?.Dispose();
    }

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

    private static Process StartCurator()
    {
        var jars = DebianJars.Select(jar => $"/usr/share/java/{jar}.jar").Prepend(ZooKeeperEnsemble.ClassPath);
        var source = Path.Combine(LoadTools.Sources, "CuratorLock.java");
        var java = new Command(ZooKeeperProcess.Java, "-cp", string.Join(':', jars), source) { InheritsErrors = true };
        return java.Start();
    }

    private async Task<(double, double)> WithCuratorAsync(string[] hosts, double seconds)
    {
        curator ??= StartCurator();
        await curator.StandardInput.WriteLineAsync(FormattableString.Invariant($"{seconds} {string.Join(' ', hosts)}"));
        return (await curator.StandardOutput.ReadLineAsync())?.Split(' ') is [var perSecond, var ms]
            ? (double.Parse(perSecond, CultureInfo.InvariantCulture), double.Parse(ms, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException(
                "Curator has exited. It needs a JDK, and its jars in ZK_CLASSPATH or from libcurator-recipes-java.");
    }
}
