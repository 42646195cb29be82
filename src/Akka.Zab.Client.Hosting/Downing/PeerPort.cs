using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>Paces the probes of one node's port. Not thread-safe.</summary>
/// <param name="node">The node.</param>
/// <param name="hangUpLifetime">How long the end of a connection makes silence a sign of a crash.</param>
/// <param name="onResult">Called on any thread when a probe has ended.</param>
internal sealed class PeerPort(Address node, TimeSpan hangUpLifetime, Action onResult)
{
    // The probes must not fill a paused node's backlog, because Windows would then refuse them.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private Task<bool>? _probe;
    private TimeSpan _probedAt;
    private TimeSpan? _hungUpAt;

    /// <summary>Notes that a connection has ended while the node still answered heartbeats.</summary>
    public void OnHungUp(TimeSpan now) => _hungUpAt = now;

    /// <summary>Returns the result of a recent probe, and starts one if there is none.</summary>
    /// <param name="isSuspected">False if the node has its permit; it is then never probed.</param>
    /// <param name="now">The monotonic time.</param>
    public bool SeemsClosed(bool isSuspected, TimeSpan now)
    {
        if (!isSuspected || now - _probedAt > Interval) _probe = null;
        if (isSuspected && _probe is null)
        {
            (_probe, _probedAt) = (PortProbe.IsClosedAsync(node, countsSilence: now - _hungUpAt < hangUpLifetime), now);
            _probe.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(onResult);
        }
        return _probe is { IsCompletedSuccessfully: true, Result: true };
    }
}
