using System.Diagnostics;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Converts timestamps of <see cref="Stopwatch"/>, and their differences.</summary>
internal static class StopwatchTicks
{
    /// <summary>Returns whole milliseconds. In 64 bits, the product would overflow after 107 days on Linux.</summary>
    public static long ToMilliseconds(long ticks) => (long)((Int128)ticks * 1000 / Stopwatch.Frequency);
}
