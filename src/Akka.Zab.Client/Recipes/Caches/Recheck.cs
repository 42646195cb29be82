using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Tells a follower when to read its state again without an event. Servers withhold the events of a znode while its
/// ACL denies reading, and send none when the ACL is corrected, so no watch can show such a change.
/// </summary>
internal sealed class Recheck : IDisposable
{
    public static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(10);

    private const int BytesPerRead = 1024;
    private const double ReadsPerSecond = 5;

    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(30);

    private readonly StrongBox<int> _followers;
    private readonly ITimer _timer;
    private volatile bool _isScheduled;

    /// <param name="zab">The follower's client.</param>
    /// <param name="due">Wakes the follower. It must not block or throw.</param>
    public Recheck(ZabClient zab, Action due)
    {
        _followers = zab.Session.Shared<Followers>();
        Interlocked.Increment(ref _followers.Value);
        _timer = ClientThreads.CreateTimer(zab.Session.Time, () =>
        {
            _isScheduled = false;
            due();
        });
    }

    /// <summary>
    /// Returns an interval at which all followers of a session together read five znodes or kilobytes a second at most.
    /// Each gets an equal share, so that a large cache does not delay a small one.
    /// </summary>
    /// <param name="sizes">The bytes of each znode that one follower reads.</param>
    /// <param name="followers">The number of the session's followers.</param>
    public static TimeSpan IntervalOf(IEnumerable<int> sizes, int followers)
    {
        var reads = Math.Max(1, sizes.Sum(static size => 1L + (size / BytesPerRead)));
        var seconds = reads / ReadsPerSecond * followers;
        return TimeSpan.FromSeconds(Math.Clamp(seconds, MinInterval.TotalSeconds, MaxInterval.TotalSeconds));
    }

    /// <summary>Schedules the next recheck, unless one is pending. Only then are the sizes enumerated.</summary>
    public void Schedule(params IEnumerable<int> sizes)
    {
        if (_isScheduled) return;
        _isScheduled = true;
        _timer.Change(IntervalOf(sizes, Volatile.Read(ref _followers.Value)), Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        _timer.Dispose();
        Interlocked.Decrement(ref _followers.Value);
    }

    private sealed class Followers : StrongBox<int>;
}
