using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;

namespace Akka.Zab.Metrics;

/// <summary>
/// How much was read or written below each znode of the first level. Many reads come in little time, so they are added up
/// here, and an exporter is told the sums.
/// </summary>
internal sealed class BytesByNamespace
{
    // What comes after so many is added up as one, since each is a series for whoever collects them.
    private const int Most = 100;
    private const string Others = "(others)";

    private readonly ConcurrentDictionary<string, Tally> _tallies = new(StringComparer.Ordinal);
    private readonly ObservableCounter<long> _sum;

    /// <param name="meter">Of the member.</param>
    /// <param name="name">ZooKeeper's name of the figure.</param>
    public BytesByNamespace(Meter meter, string name)
    {
        _sum = meter.CreateObservableCounter($"{name}_sum", () => Read(static tally => tally.Bytes));
        meter.CreateObservableCounter($"{name}_count", () => Read(static tally => tally.Count));
    }

    /// <summary>Whether anybody wants to know.</summary>
    public bool IsWanted => _sum.Enabled;

    /// <summary>So many bytes were read or written at this path.</summary>
    /// <param name="path">The znode.</param>
    /// <param name="bytes">Of its data.</param>
    /// <param name="times">How many operations this one stands for.</param>
    public void Add(string path, int bytes, int times = 1)
    {
        if (path.Length > 1) TallyOf(path).Add(path.Length + bytes, times);
    }

    /// <summary>The same for one operation, with its path in UTF-8.</summary>
    /// <param name="path">The znode.</param>
    /// <param name="bytes">Of its data.</param>
    /// <param name="last">Where the caller's last one was added; mostly the next belongs there, too.</param>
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

    /// <summary>The sums of one znode of the first level.</summary>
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
