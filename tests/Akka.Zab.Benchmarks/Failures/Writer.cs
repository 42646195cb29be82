using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>A light load on one server: small writes, which are repeated as fast as its system permits.</summary>
internal abstract class Writer : IDisposable
{
    /// <summary>The pause between a reply, or a failed connection, and the next attempt.</summary>
    protected static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>How often the server closed a connection that was in use.</summary>
    public abstract int Disconnects { get; }

    public static Writer For(Ensemble ensemble, int server) => ensemble is EtcdEnsemble
        ? new EtcdWriter(ensemble.Endpoint(server)) : new ZooKeeperWriter(ensemble.Endpoint(server));

    /// <summary>Writes until a write that was sent after the signal is acknowledged.</summary>
    /// <param name="signal">Completes when the measured event has happened.</param>
    /// <param name="acknowledged">Called for each acknowledged write.</param>
    /// <exception cref="InvalidOperationException">No write succeeded for two minutes.</exception>
    public async Task WritePastAsync(Task signal, Action? acknowledged = null)
    {
        for (var isLast = false; !isLast;)
        {
            isLast = signal.IsCompleted;
            for (var watch = Stopwatch.StartNew(); !await TryWriteAsync();)
            {
                if (watch.Elapsed > Timeout)
                    throw new InvalidOperationException($"No write succeeded for {Timeout.TotalSeconds} s.");
                await Task.Delay(Interval);
            }

            acknowledged?.Invoke();
            if (!isLast)
                await Task.Delay(Interval);
        }
    }

    public abstract void Dispose();

    /// <summary>True if a write that this call sent was acknowledged.</summary>
    protected abstract Task<bool> TryWriteAsync();
}
