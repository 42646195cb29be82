using Akka.Actor;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Keeps the thread on which .NET collects everything while the server goes on. .NET ends it after 20 s without such a
/// collection. Until a new one has begun its work, the next collection may stop the whole server instead: with a million
/// znodes for 200 to 500 ms. .NET 11 waits for the new thread.
/// </summary>
internal sealed class BackgroundGcThread
{
    /// <summary>A smaller heap is collected in a moment; for a larger one it would take too much of a processor.</summary>
    const long Small = 100L << 20, Large = 1L << 30;

    static readonly TimeSpan _look = TimeSpan.FromSeconds(2);
    static readonly TimeSpan _soonOver = TimeSpan.FromSeconds(13);
    static readonly TimeSpan _over = TimeSpan.FromSeconds(20);

    long _last;
    int _youngest;
    TimeSpan _since;

    /// <summary>Looks from now on, until the actor system ends.</summary>
    /// <param name="scheduler">The actor system's. It wakes for other things anyway; a timer of .NET's wakes three threads.</param>
    public static void Start(IScheduler scheduler)
    {
        if (Environment.Version.Major > 10) return;
        var thread = new BackgroundGcThread();
        scheduler.Advanced.ScheduleRepeatedly(_look, _look, Look);

        void Look()
        {
            var last = GC.GetGCMemoryInfo(GCKind.Background);
            if (thread.Needs(last.Index, last.HeapSizeBytes, GC.CollectionCount(0), scheduler.MonotonicClock))
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>Whether a collection is called for, because the thread would end soon and will be wanted.</summary>
    /// <param name="last">The number of the last collection that it did; 0 if there was none.</param>
    /// <param name="heap">The bytes that were left then.</param>
    /// <param name="youngest">How often the youngest generation was collected so far: a server that is idle needs nothing.</param>
    /// <param name="now">The time.</param>
    public bool Needs(long last, long heap, int youngest, TimeSpan now)
    {
        if (last != _last) (_last, _youngest, _since) = (last, youngest, now);
        var unused = now - _since;
        return last != 0 && heap is >= Small and <= Large && youngest > _youngest && unused >= _soonOver && unused < _over;
    }
}
