namespace Akka.Zab.Client.Coordination;

/// <summary>What a <see cref="LeaseMachine"/> asks of its host. No method may call back before it returns.</summary>
internal interface ILeaseHost
{
    /// <summary>Starts to create the znode, which ends in <c>OnCreated</c> or <c>OnNotCreated</c>.</summary>
    void Create();

    /// <summary>Starts to delete the znode that was created last, which ends in <c>OnDeleted</c>.</summary>
    void Delete();
}

/// <summary>
/// The decisions of one owner of a lease, without I/O. At most one write is in flight, so calls take effect in their
/// order. Not thread-safe.
/// </summary>
internal sealed class LeaseMachine(ILeaseHost host)
{
    private readonly List<TaskCompletionSource<bool>> _acquires = [], _releases = [];
    private volatile Phase _phase;

    private enum Phase
    {
        Free,
        Creating,
        Held,

        /// <summary>The znode may still exist. It stays until the next call, or while the owner stops.</summary>
        Lost,
        Deleting,
    }

    /// <summary>True from a successful acquire until its release or loss. Any thread may read it.</summary>
    public bool IsHeld => _phase == Phase.Held;

    /// <summary>True if an acquire waits for its result.</summary>
    public bool IsWanted => _acquires.Count > 0;

    public void Acquire(TaskCompletionSource<bool> call)
    {
        _acquires.Add(call);
        Advance();
    }

    /// <summary>Ends the pending acquires with false, and completes once the znode is gone.</summary>
    public void Release(TaskCompletionSource<bool> call)
    {
        Complete(_acquires, false);
        _releases.Add(call);
        Advance();
    }

    /// <summary>Fails a call that still waits. A znode that is created for it later is deleted again.</summary>
    public void OnTimeout(TaskCompletionSource<bool> call, Exception error)
    {
        if (_acquires.Remove(call) || _releases.Remove(call)) call.SetException(error);
    }

    public void OnCreated()
    {
        if (IsWanted && _releases.Count == 0) _phase = Phase.Held;
        else Delete();
        Advance();
    }

    /// <param name="error">The failure; null if another owner has the lease.</param>
    public void OnNotCreated(Exception? error)
    {
        _phase = Phase.Free;
        Complete(_acquires, false, error);
        Advance();
    }

    /// <param name="error">The failure; null if the znode is gone.</param>
    public void OnDeleted(Exception? error)
    {
        _phase = Phase.Free;
        Complete(_releases, true, error);
        Advance();
    }

    /// <summary>Returns true if the owner believes that it holds the lease, and so must be told.</summary>
    public bool OnLost()
    {
        if (!IsHeld) return false;
        _phase = Phase.Lost;
        return true;
    }

    /// <summary>Deletes the znode of a lost lease, whose owner may never call again.</summary>
    public void OnStopTimeElapsed()
    {
        if (_phase == Phase.Lost) Delete();
    }

    /// <summary>Repeats a refused delete, unless the owner has asked for the lease again.</summary>
    public void OnRetryDue()
    {
        if (_phase == Phase.Free) Delete();
    }

    private static void Complete(List<TaskCompletionSource<bool>> calls, bool result, Exception? error = null)
    {
        foreach (var call in calls)
        {
            if (error is null) call.SetResult(result);
            else call.SetException(error);
        }
        calls.Clear();
    }

    private void Advance()
    {
        switch (_phase)
        {
            case Phase.Free:
                Complete(_releases, true);
                if (!IsWanted) break;
                _phase = Phase.Creating;
                host.Create();
                break;
            case Phase.Held when _releases.Count == 0:
                Complete(_acquires, true);
                break;
            case Phase.Held or Phase.Lost:
                Delete();
                break;
        }
    }

    private void Delete()
    {
        _phase = Phase.Deleting;
        host.Delete();
    }
}
