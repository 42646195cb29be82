using System.Diagnostics;

namespace Akka.Zab.Testing;

/// <summary>Counts the allocations and threads of the whole process, so no other test may run meanwhile.</summary>
[CollectionDefinition(nameof(SteadyCost), DisableParallelization = true)]
public sealed class SteadyCost
{
    private const int Uses = 1000, Window = 25;

    // Timers and callbacks start a few threads on demand.
    private const int SpareThreads = 10;

    private readonly List<long> _bytes = [];
    private readonly int _threads = CountThreads();
    private long _total, _firstMedian;

    /// <summary>Call before each use. Fails if uses have become costlier, and returns false after the last.</summary>
    public bool Next()
    {
        if (_total > 0) _bytes.Add(GC.GetTotalAllocatedBytes(precise: true) - _total);
        if (_bytes.Count > 0 && _bytes.Count % Window == 0)
        {
            var median = _bytes.TakeLast(Window).Order().ElementAt(Window / 2);
            if (_bytes.Count == Window) _firstMedian = median;
            // Races change how many requests a use needs.
            Assert.InRange(median, 0, 2 * _firstMedian);
            Assert.InRange(CountThreads(), 0, _threads + SpareThreads);
        }
        _total = GC.GetTotalAllocatedBytes(precise: true);
        return _bytes.Count < Uses + Window;
    }

    private static int CountThreads()
    {
        using var process = Process.GetCurrentProcess();
        return process.Threads.Count - ThreadPool.ThreadCount;
    }
}
