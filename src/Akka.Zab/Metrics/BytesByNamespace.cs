using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;

namespace Akka.Zab.Metrics;

/// <summary>
/// Bytes read or written below each top-level znode. Reads are too frequent to record one by one, so they are summed here and exporters
/// observe the sums.
/// </summary>
internal sealed class BytesByNamespace
{
    // Further namespaces share one series, to bound the metric's cardinality.
    private const int Most = 100;
    private const string Others = "(others)";

    private readonly ConcurrentDictionary<string, Tally> _tallies = new(StringComparer.Ordinal);
    private readonly ObservableCounter<long> _sum;

    /// <param name="meter">The member's meter.</param>
    /// <param name="name">ZooKeeper's name of the metric.</param>
    /// <param name="operations">What it counts, for the help text.</param>
    public BytesByNamespace(Meter meter, string name, string operations)
    {
        _sum = meter.CreateObservableCounter(
            $"{name}_sum", () => Read(static tally => tally.Bytes),
            description: $"Bytes of paths and data in {operations}, by top-level znode (key). Beyond 100 of them, "
            + "the key is (others).");
        meter.CreateObservableCounter(
            $"{name}_count", () => Read(static tally => tally.Count),
            description: $"The number of {operations}, by top-level znode (key). Beyond 100 of them, the key is "
            + "(others).");
    }

    /// <summary>True if the metric has a listener.</summary>
    public bool IsWanted => _sum.Enabled;

    /// <summary>Records a read or a write.</summary>
    /// <param name="path">The znode.</param>
    /// <param name="bytes">The length of its data.</param>
    /// <param name="times">The number of operations that this sample represents.</param>
    public void Add(string path, int bytes, int times = 1)
    {
        if (path.Length > 1) TallyOf(path).Add(path.Length + bytes, times);
    }

    /// <summary>Records one operation whose path is in UTF-8.</summary>
    /// <param name="path">The znode.</param>
    /// <param name="bytes">The length of its data.</param>
    /// <param name="last">The caller's cache of the previous namespace, which the next operation usually shares.</param>
    public void Add(ReadOnlySpan<byte> path, int bytes, ref Tally? last)
    {
        if (path.Length < 2) return;
        if (last is null || !last.Has(path)) last = TallyOf(Encoding.UTF8.GetString(path));
        last.Add(Encoding.UTF8.GetCharCount(path) + bytes, 1);
    }

    private Tally TallyOf(string path)
    {
        var end = path.IndexOf('/', 1);
        var name = path.AsSpan(1, (end < 0 ? path.Length : end) - 1);
        if (!_tallies.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var tally))
            tally = _tallies.GetOrAdd(_tallies.Count < Most ? name.ToString() : Others, static key => new Tally(key));
        return tally;
    }

    private IEnumerable<Measurement<long>> Read(Func<Tally, long> read) => _tallies.IsEmpty
        ? [new Measurement<long>(0)]
        : _tallies.Select(tally => new Measurement<long>(read(tally.Value), new KeyValuePair<string, object?>("key", tally.Key)));

    /// <summary>The sums of one top-level znode.</summary>
    internal sealed class Tally(string name)
    {
        public long Bytes;
        public long Count;
        private readonly byte[] _path = Encoding.UTF8.GetBytes($"/{name}");

        public bool Has(ReadOnlySpan<byte> path) => path.StartsWith(_path) && path[_path.Length..] is [] or [(byte)'/', ..];

        public void Add(long bytes, int times)
        {
            Interlocked.Add(ref Bytes, times * bytes);
            Interlocked.Add(ref Count, times);
        }
    }
}
