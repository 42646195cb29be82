using System.Diagnostics;
using System.Numerics;

namespace Akka.Zab.Testing;

/// <summary>Latencies in Stopwatch ticks, in 64 buckets for each power of two. Not thread-safe.</summary>
public sealed class Histogram
{
    private const int Steps = 64;

    private readonly long[] counts = new long[64 * Steps];

    public void Add(long ticks)
    {
        var value = (ulong)Math.Max(ticks, Steps);
        var power = BitOperations.Log2(value);
        counts[(power * Steps) + (int)((value >> (power - 6)) - Steps)]++;
    }

    /// <summary>A quantile (0 to 1) over several histograms, in milliseconds.</summary>
    public static double Quantile(IEnumerable<Histogram> all, double share)
    {
        var sum = new long[64 * Steps];
        foreach (var one in all)
        {
            for (var i = 0; i < sum.Length; i++)
                sum[i] += one.counts[i];
        }

        var wanted = (long)Math.Ceiling(share * sum.Sum());
        var index = 0;
        for (var seen = sum[0]; seen < wanted; seen += sum[index])
            index++;
        var ticks = Math.ScaleB(Steps + (index % Steps) + 1, (index / Steps) - 6);
        return ticks * 1000 / Stopwatch.Frequency;
    }
}
