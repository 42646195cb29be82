namespace Akka.Zab.Client.Recipes;

/// <summary>One operation's turn among those of its session at a path, in the order of their calls.</summary>
/// <remarks>Operations at different paths can take turns under a name without a slash.</remarks>
internal sealed class PathTurn : IDisposable
{
    private readonly Dictionary<string, PathTurn> _latest;
    private readonly string _path;
    private readonly Task _earlier;
    private TaskCompletionSource? _passed;

    private PathTurn(ClientSession session, string path)
    {
        (_path, _latest) = (path, session.Shared<Dictionary<string, PathTurn>>());
        lock (_latest)
        {
            _earlier = _latest.TryGetValue(path, out var earlier)
                ? (earlier._passed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : Task.CompletedTask;
            _latest[path] = this;
        }
    }

    /// <summary>Waits for the earlier turns. An outage ends the wait like a call.</summary>
    public static async ValueTask<PathTurn> TakeAsync(ZabClient zab, string path, CancellationToken cancellationToken)
    {
        var turn = new PathTurn(zab.Session, path);
        try
        {
            await zab.WaitForAsync(turn._earlier, path, cancellationToken).ConfigureAwait(false);
            return turn;
        }
        catch
        {
            turn.DisposeAfter(turn._earlier);
            throw;
        }
    }

    /// <summary>Lets the next operation begin once a task has ended.</summary>
    public void DisposeAfter(Task task) => task.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(Dispose);

    /// <summary>Lets the next operation begin.</summary>
    public void Dispose()
    {
        lock (_latest)
            if (_latest.GetValueOrDefault(_path) == this) _latest.Remove(_path);
        _passed?.TrySetResult();
    }
}
