using System.Runtime.InteropServices;

namespace Akka.Zab.Protocol;

/// <summary>The sessions that were touched since the last report. Reports carry ages, because clocks differ.</summary>
internal sealed class RecentTouches
{
    private readonly Dictionary<long, long> _touchedMs = [];

    public bool IsEmpty => _touchedMs.Count == 0;

    public void Add(long session, long atMs)
    {
        ref var latest = ref CollectionsMarshal.GetValueRefOrAddDefault(_touchedMs, session, out var exists);
        latest = exists ? Math.Max(latest, atMs) : atMs;
    }

    public TouchSessions Take(long nowMs)
    {
        if (IsEmpty) return new TouchSessions([]);
        var report = new TouchSessions([.. _touchedMs.Keys])
        {
            AgesMs = [.. _touchedMs.Values.Select(at => int.CreateSaturating(nowMs - at))],
        };
        _touchedMs.Clear();
        return report;
    }
}
