using System.Diagnostics;
using Akka.Zab.Client;

/// <summary>A separate class, so that loading the client assembly counts towards the time to the first reply.</summary>
internal static class ClientLoad
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    public static async Task RunAsync(string servers, long began, bool isFirstOnly)
    {
        await using var zab = await ZabClient.ConnectAsync(servers);
        await zab.ExistsAsync("/");
        if (isFirstOnly)
        {
            Print("first reply after Main, ms", Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            return;
        }

        var value = new byte[128];
        await zab.SetOrCreateAsync("/load", value);
        foreach (var callers in (int[])[1, 16, 1000])
        {
            await MeasureAsync($"get, {callers} in flight, per second", callers, () => zab.GetDataAsync("/load"));
            await MeasureAsync($"set, {callers} in flight, per second", callers, () => zab.SetDataAsync("/load", value));
        }
    }

    private static async Task MeasureAsync(string name, int callers, Func<Task> call)
    {
        await CountAsync(callers, call, Duration / 2);
        Print(name, await CountAsync(callers, call, Duration) / Duration.TotalSeconds);
    }

    private static async Task<long> CountAsync(int callers, Func<Task> call, TimeSpan duration)
    {
        var began = Stopwatch.GetTimestamp();
        var counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            var count = 0L;
            for (; Stopwatch.GetElapsedTime(began) < duration; count++) await call();
            return count;
        }));
        return counts.Sum();
    }

    private static void Print(string name, double value) => Console.WriteLine(FormattableString.Invariant($"{name}\t{value:0}"));
}
