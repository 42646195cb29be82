using System.Diagnostics;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The process that delays the traffic between the servers of relayed ensembles; see <c>Load/zkdelay.c</c>.</summary>
internal sealed class DelayRelay(LoadTools tools, IEnumerable<(int Relay, int Server)> ports) : IDisposable
{
    private readonly Process process =
        new Command([tools.PathOf("zkdelay"), .. ports.Select(static pair => $"{pair.Relay}:{pair.Server}")]).Start();

    /// <summary>Completes when the relay listens and the new delay applies.</summary>
    /// <exception cref="InvalidOperationException">The relay has exited, for example because a port is in use.</exception>
    public async Task SetRoundTripAsync(double milliseconds)
    {
        try
        {
            await process.StandardInput.WriteLineAsync($"{milliseconds * 1000:f0}");
        }
        catch (IOException)
        {
            // The relay has exited, which the next read reports.
        }

        if (await process.StandardOutput.ReadLineAsync() is null)
            throw new InvalidOperationException($"The delay relay has exited. {await process.StandardError.ReadToEndAsync()}");
    }

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }
}
