namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>What the garbage collector (GC) reports, in bytes.</summary>
/// <param name="Occupied">The heap after the last GC of any generation. It includes the garbage of older ones.</param>
/// <param name="Survived">What the last full GC found alive.</param>
/// <param name="Max">The limit of the heap.</param>
internal readonly record struct HeapSample(long Occupied, long Survived, long Max);

/// <summary>Measures the heap without its garbage. Thread-safe.</summary>
/// <param name="sample">Reads the GC's report.</param>
/// <param name="collect">Starts a full GC.</param>
/// <param name="time">The clock.</param>
internal sealed class LiveHeap(Func<HeapSample> sample, Action collect, TimeProvider time)
{
    private static readonly TimeSpan _gcInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private long? _collectedAt;

    /// <summary>The heap of this process. Its GCs run in the background: a pause can cause an election.</summary>
    public static LiveHeap OfThisProcess { get; } = new(
        Sample, static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false),
        TimeProvider.System);

    /// <summary>Returns the bytes in use and their limit. Garbage is left out only near the limit.</summary>
    public (long Used, long Max) Measure()
    {
        var heap = sample();
        if (!Reserve.IsLow(heap.Occupied, heap.Max)) return (heap.Occupied, heap.Max);
        // Clients may have come or left since the last full GC, and an idle server would never start another.
        if (IsCollectionDue()) collect();
        return (heap.Survived, heap.Max);
    }

    private static HeapSample Sample()
    {
        var last = GC.GetGCMemoryInfo(GCKind.Any);
        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        var full = blocking.Index > background.Index ? blocking : background;
        return new(last.HeapSizeBytes - last.FragmentedBytes, full.PromotedBytes, last.TotalAvailableMemoryBytes);
    }

    private bool IsCollectionDue()
    {
        lock (_lock)
        {
            if (_collectedAt is { } last && time.GetElapsedTime(last) < _gcInterval) return false;
            _collectedAt = time.GetTimestamp();
            return true;
        }
    }
}
