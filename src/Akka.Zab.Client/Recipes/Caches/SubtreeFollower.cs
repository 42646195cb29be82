namespace Akka.Zab.Client.Recipes;

/// <summary>Publishes the states of a subtree for as long as one session lasts. Disposal removes its watch.</summary>
/// <remarks>
/// An update reads the changed znodes, takes the reply's position as its cut, and then reads the znodes that changed
/// while the request was in flight. From a pinned tree, that is always the state at the cut. Without a pin, one of them
/// may have changed again, which takes another attempt.
/// </remarks>
internal sealed class SubtreeFollower : IDisposable
{
    // A small update usually needs one request, and a pin would add a second for its release.
    private const int MaxUnpinnedPaths = 4;

    // A server without pins may never yield an exact state, so the reads are published after this many attempts.
    private const int MaxAttempts = 3, MaxAttemptsInTransaction = 12;

    private readonly SubtreeEvents _events = new();
    private readonly ZabClient _zab;
    private readonly string _path;
    private readonly WatchedState<SubtreeState> _states;
    private readonly CancellationToken _stop;
    private readonly WatchListener _listener;

    public SubtreeFollower(ZabClient zab, string path, WatchedState<SubtreeState> states, CancellationToken stop)
    {
        (_zab, _path, _states, _stop) = (zab, path, states, stop);
        _listener = zab.Hub.Listen(path, recursive: true, _events.Add);
    }

    /// <summary>True to fail if the root may not be read, instead of showing it as missing.</summary>
    public bool RequiresReadableRoot { get; init; }

    /// <summary>Runs until it is cancelled or fails, as it does when the session ends.</summary>
    public async Task FollowAsync()
    {
        while (true)
        {
            var watched = await _zab
                .CallAsync(new AddWatch(_path, AddWatchMode.PersistentRecursive), _stop).ConfigureAwait(false);
            if (watched is ErrorReply refused) throw refused.ToException(_path);
            _events.Reset();
            using var reader = new SubtreeReader(_zab, _events, _stop)
            {
                RequiredPath = RequiresReadableRoot ? _path : null,
            };
            for (var isReload = true; !_events.HasGap; isReload = false)
            {
                await UpdateAsync(reader, isReload).ConfigureAwait(false);
                await _events.WaitAsync(_stop).ConfigureAwait(false);
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    /// <summary>Publishes the next state, unless the connection is lost first.</summary>
    private async Task UpdateAsync(SubtreeReader reader, bool isReload)
    {
        var draft = new SubtreeDraft(_states.Current, isReload);
        var paths = isReload ? [_path] : draft.Behind(_events.Pending(), long.MaxValue);
        string[] contended = [];
        for (var attempt = 1; ; attempt++)
        {
            var pin = isReload || attempt > 1 || paths.Length > MaxUnpinnedPaths;
            await reader.ReadAsync(paths, draft, pin, recursive: isReload && attempt == 1).ConfigureAwait(false);
            var cut = draft.Position;
            var late = draft.Behind(_events.Pending(), cut);
            await reader.ReadAsync(late, draft, pin || late.Length > MaxUnpinnedPaths, recursive: false)
                .ConfigureAwait(false);
            reader.Unpin();
            var events = _events.Pending();
            if (_events.HasGap) return;
            if (!draft.IsAhead(events, cut) || (!reader.CanPin
                && attempt >= (draft.SplitsTransaction(events) ? MaxAttemptsInTransaction : MaxAttempts)))
            {
                _events.RemoveThrough(cut);
                _states.Publish(draft.ToState());
                _states.MarkLoaded();
                return;
            }
            // Without a pin, only the znodes in the request that sets the cut are certain to be valid at it.
            paths = draft.Behind(events, long.MaxValue);
            if (reader.CanPin) continue;
            var rest = attempt + 1 == MaxAttempts ? draft.AllIfSmall() : [];
            paths = contended = [.. rest.Union(contended).Union(late).Union(paths)];
        }
    }
}
