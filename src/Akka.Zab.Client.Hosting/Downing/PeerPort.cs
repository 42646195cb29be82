using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>Paces the probes of one node's port. Not thread-safe.</summary>
/// <param name="node">The node.</param>
/// <param name="hangUpLifetime">How long the end of a connection makes silence a sign of a crash.</param>
/// <param name="onResult">Called on any thread when a probe has ended.</param>
internal sealed class PeerPort(Address node, TimeSpan hangUpLifetime, Action onResult)
{
    // The probes must not fill a paused node's backlog, because Windows would then refuse them.
    private static readonly TimeSpan AfterOpen = TimeSpan.FromSeconds(3), AfterClosed = TimeSpan.FromSeconds(0.5);

    private Task<bool>? _probe;
    private bool _isClosed;
    private TimeSpan _nextProbeAt;

    /// <summary>When a connection has last ended while the node still answered heartbeats; null if never.</summary>
    public TimeSpan? HungUpAt { get; set; }

    /// <summary>Returns the result of the latest probe, and starts the next one if that is due.</summary>
    /// <param name="isSuspected">False if the node has its permit. The result is then false too.</param>
    /// <param name="isUnreachable">True if it misses heartbeats.</param>
    /// <param name="now">The monotonic time.</param>
    public bool SeemsClosed(bool isSuspected, bool isUnreachable, TimeSpan now)
    {
        var hasHungUp = now - HungUpAt < hangUpLifetime;
        // Silence takes time to show, so its probes begin before the permit expires.
        if (!isSuspected && !(hasHungUp && isUnreachable))
        {
            (_probe, _isClosed, _nextProbeAt) = (null, false, now);
            return false;
        }
        if (_probe is { IsCompleted: true } ended)
        {
            (_probe, _isClosed) = (null, ended is { IsCompletedSuccessfully: true, Result: true });
            _nextProbeAt = now + (_isClosed ? AfterClosed : AfterOpen);
        }
        if (_probe is null && now >= _nextProbeAt)
        {
            _probe = PortProbe.IsClosedAsync(node, countsSilence: hasHungUp);
            _probe.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(onResult);
        }
        return isSuspected && _isClosed;
    }
}
