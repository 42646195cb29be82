namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The time for which a call whose timeout has passed waits for a lost connection, so that it outlasts a server's
/// restart. It counts from the disconnect, and a call gets it only once.
/// </summary>
internal sealed class ReconnectGrace : IDisposable
{
    private readonly Lock _lock = new();
    private readonly ClientSession _session;
    private readonly Action _giveUp;
    private readonly IDisposable _states;
    private ITimer? _timer;
    private bool _isOver;
    private bool _isDisposed;

    /// <param name="session">The session.</param>
    /// <param name="giveUp">Called when the time is over and there is no connection. Must not block.</param>
    public ReconnectGrace(ClientSession session, Action giveUp)
    {
        (_session, _giveUp) = (session, giveUp);
        _states = session.OnState(OnState);
    }

    public void Dispose()
    {
        // The session calls OnState under its own lock, so this comes before ours.
        _states.Dispose();
        lock (_lock) _isDisposed = true;
        _timer?.Dispose();
    }

    private void OnState(ConnectionState state)
    {
        if (state != ConnectionState.Disconnected) return;
        // A short session must not expire meanwhile, which would change the exception.
        var grace = Math.Min(SessionSource.MinConnectTime.Ticks, _session.Lease.SessionTimeout.Ticks / 2);
        var left = TimeSpan.FromTicks(grace) - _session.TimeInState;
        lock (_lock)
        {
            if (_isOver || left <= TimeSpan.Zero) End();
            else if (_timer is null)
                (_timer = ClientThreads.CreateTimer(_session.Time, End)).Change(left, Timeout.InfiniteTimeSpan);
        }
    }

    private void End()
    {
        lock (_lock)
        {
            _isOver = true;
            if (!_isDisposed && _session.State == ConnectionState.Disconnected) _giveUp();
        }
    }
}
