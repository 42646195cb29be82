using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>Yields the states of a subtree. One object serves a follower in one session after another.</summary>
/// <remarks>
/// An update reads the changed znodes, takes the reply's position as its cut, and then reads the znodes that changed
/// while the request was in flight. From a pinned tree, that is always the state at the cut. Without a pin, one of them
/// may have changed again, which takes another attempt.
/// </remarks>
/// <param name="root">The subtree's root, which need not exist.</param>
internal sealed class SubtreeFollower(string root)
{
    // A small update usually needs one request, and a pin would add a second for its release.
    private const int MaxUnpinnedPaths = 4;

    // A server without pins may never yield an exact state, so the reads are published after this many attempts.
    private const int MaxAttempts = 3, MaxAttemptsInTransaction = 12;

    private SubtreeState _state = SubtreeState.Empty;

    /// <summary>True to fail at an unreadable root also if it was never read, instead of taking it as missing.</summary>
    public bool RequiresReadableRoot { get; init; }

    /// <summary>Runs until it is cancelled or fails, as it does when the session ends. States can repeat.</summary>
    public async IAsyncEnumerable<SubtreeState> FollowAsync(
        ZabClient zab, [EnumeratorCancellation] CancellationToken stop)
    {
        zab = zab.Persistent;
        var events = new SubtreeEvents();
        using var listener = zab.Hub.Listen(root, recursive: true, events.Add);
        using var recheck = new Recheck(zab, () => events.Add(null));
        while (true)
        {
            var watched = await zab
                .CallAsync(new AddWatch(root, AddWatchMode.PersistentRecursive), stop).ConfigureAwait(false);
            if (watched is ErrorReply refused) throw refused.ToException(root);
            events.Reset();
            using var reader = new SubtreeReader(zab, events, stop);
            for (var isReload = true; !events.HasGap; isReload = false)
            {
                // An empty copy would look as if the whole subtree had been deleted.
                reader.RequiredPath = RequiresReadableRoot || _state.Find(root) is not null ? root : null;
                if (await ReadAsync(reader, events, isReload).ConfigureAwait(false) is not { } next) break;
                WarnOfUnreadable(zab, next);
                _state = next;
                recheck.Schedule(next.Sizes);
                yield return next;
                await events.WaitAsync(stop).ConfigureAwait(false);
            }
        }
    }

    private void WarnOfUnreadable(ZabClient zab, SubtreeState next)
    {
        if (next.Unreadable == _state.Unreadable) return;
        if (next.Unreadable.FirstOrDefault(path => _state.Find(path) is not null) is { } lost)
            RecipeLog.Warn(zab, $"The local copy of {root} lacks {lost}, which the client may no longer read.");
    }

    /// <summary>Returns the next state; null if the events get a gap first.</summary>
    private async Task<SubtreeState?> ReadAsync(SubtreeReader reader, SubtreeEvents events, bool isReload)
    {
        var draft = new SubtreeDraft(_state, isReload);
        var paths = isReload ? [root] : draft.Behind(events.Pending(), long.MaxValue);
        string[] contended = [];
        for (var attempt = 1; ; attempt++)
        {
            var pin = isReload || attempt > 1 || paths.Length > MaxUnpinnedPaths;
            await reader.ReadAsync(paths, draft, pin, recursive: isReload && attempt == 1).ConfigureAwait(false);
            if (isReload && attempt == 1)
                await reader.ReadAsync(draft.Unlisted(), draft, pin, recursive: false).ConfigureAwait(false);
            var cut = draft.Position;
            var late = draft.Behind(events.Pending(), cut);
            await reader.ReadAsync(late, draft, pin || late.Length > MaxUnpinnedPaths, recursive: false)
                .ConfigureAwait(false);
            reader.Unpin();
            var pending = events.Pending();
            if (events.HasGap) return null;
            if (!draft.IsAhead(pending, cut) || (!reader.CanPin
                && attempt >= (draft.SplitsTransaction(pending) ? MaxAttemptsInTransaction : MaxAttempts)))
            {
                events.RemoveThrough(cut);
                return draft.ToState();
            }
            // Without a pin, only the znodes in the request that sets the cut are certain to be valid at it.
            paths = draft.Behind(pending, long.MaxValue);
            if (reader.CanPin) continue;
            var rest = attempt + 1 == MaxAttempts ? draft.AllIfSmall() : [];
            paths = contended = [.. rest.Union(contended).Union(late).Union(paths)];
        }
    }
}
