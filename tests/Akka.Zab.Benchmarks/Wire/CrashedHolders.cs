using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>Holders of locks crash after a last read, while a client of the next server waits for each.</summary>
internal static class CrashedHolders
{
    private const int Holders = 36, TimeoutMs = 10_000, Ephemeral = 1;

    // The crashes cover two ticks evenly.
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(113);

    /// <summary>Reports for each lock how many milliseconds after the timeout its waiter has it.</summary>
    public static async Task RunAsync(Ensemble ensemble, Action<double> report) =>
        Array.ForEach(await Task.WhenAll(Enumerable.Range(0, Holders).Select(i => MeasureAsync(ensemble, i))), report);

    private static async Task<double> MeasureAsync(Ensemble ensemble, int number)
    {
        await Task.Delay(Spacing * number);
        var servers = ensemble.Shape.Servers;
        using var waiter = await RawSession.OpenAsync(ensemble.Endpoint(1 + ((number + 1) % servers)));
        var (path, sinceCrash) = ($"/takeover-{waiter.SessionId:x}", new Stopwatch());
        using (var holder = await RawSession.OpenAsync(ensemble.Endpoint(1 + (number % servers)), TimeoutMs))
        {
            Replies.Check(await holder.CreateAsync(path, flags: Ephemeral));
            await Task.Delay(TimeSpan.FromSeconds(1.3));
            Replies.Check((await waiter.CallAsync(RequestType.GetData, frame => frame.String(path).Bool(true))).Error);
            sinceCrash.Start();
            await holder.GetAsync(path);
        }

        await waiter.NextAsync();
        Replies.Check(await waiter.CreateAsync(path, flags: Ephemeral));
        var lateMs = sinceCrash.Elapsed.TotalMilliseconds - TimeoutMs;
        await waiter.CallAsync(RequestType.CloseSession);
        return lateMs;
    }
}
