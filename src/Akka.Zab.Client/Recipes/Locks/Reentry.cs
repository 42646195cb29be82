namespace Akka.Zab.Client.Recipes;

/// <summary>Acquires a lock in one session. Returns null if another client holds it after the timeout.</summary>
internal delegate Task<Hold?> LockAttempt(ZabClient zab, Deadline deadline);

/// <summary>
/// The nested holds of a re-entrant mutex. Each hold admits one nested hold at a time, so a flow gets the lock again at once,
/// while parallel child tasks take turns.
/// </summary>
internal sealed class Reentry
{
    // All mutexes share this, because a flow never forgets an AsyncLocal, and pays for each one at every await.
    private static readonly FlowLocal<Level[]> Flow = new();

    /// <summary>For each mutex, the flow's latest acquisition that is not over.</summary>
    private static IEnumerable<Level> Active => (Flow.Value ?? []).Select(LatestActive).OfType<Level>();

    /// <summary>Starts an acquisition. Not asynchronous, because the caller would not see a value set by such a method.</summary>
    /// <param name="take">Acquires the lock from the servers.</param>
    /// <param name="run">Runs an attempt, and again in each further session.</param>
    public Task<Hold?> Begin(LockAttempt take, Func<LockAttempt, Task<Hold?>> run)
    {
        var level = new Level(this, Active.FirstOrDefault(active => active.Owner == this));
        SetCurrent(level);
        return RunAsync();

        async Task<Hold?> RunAsync()
        {
            try
            {
                return await run((zab, deadline) => EnterAsync(level, take, zab, deadline)).ConfigureAwait(false);
            }
            finally
            {
                if (level.Lock is null) level.IsOver = true;
            }
        }
    }

    /// <summary>Makes the calling flow the owner of a hold. Returns false if it is not one of this mutex.</summary>
    public bool TryAdopt(Hold hold)
    {
        if (hold is not NestedHold nested || nested.Level.Owner != this) return false;
        SetCurrent(nested.Level);
        return true;
    }

    private static void SetCurrent(Level level) =>
        Flow.Value = [.. Active.Where(active => active.Owner != level.Owner), level];

    private static Level? LatestActive(Level? level)
    {
        while (level is { IsOver: true }) level = level.Previous;
        return level;
    }

    private static async Task<Hold?> EnterAsync(Level level, LockAttempt take, ZabClient zab, Deadline deadline)
    {
        var parent = level.Previous;
        while (parent is not null && !parent.TryRetain()) parent = parent.Previous;
        if (parent is not null)
        {
            if (!await parent.AdmitAsync(deadline).ConfigureAwait(false)) return null;
            if (parent.Lock is { IsHeld: true } held) return new NestedHold(held, level.Open(held, parent));
            await deadline.FinishAsync(parent.DismissAsync()).ConfigureAwait(false);
        }
        if (!deadline.HasTimeout) await ThrowIfBehindLostHoldAsync(level, zab, deadline.Token).ConfigureAwait(false);
        var hold = await take(zab, deadline).ConfigureAwait(false);
        return hold is null ? null : new NestedHold(hold, level.Open(hold, null));
    }

    /// <summary>A lost hold keeps its znode if the session survives, and its work may still run.</summary>
    private static async Task ThrowIfBehindLostHoldAsync(Level level, ZabClient zab, CancellationToken token)
    {
        for (var outer = level.Previous; outer is not null; outer = outer.Previous)
        {
            if (outer is not { IsOver: false, Lock: { IsHeld: false } lost } || lost.Client.Session != zab.Session)
                continue;
            // A new server may not have applied the znode's deletion yet.
            await zab.Unordered.SyncAsync(token).ConfigureAwait(false);
            if (await zab.Unordered.ExistsAsync(lost.Path, false, token).ConfigureAwait(false) is null) continue;
            if (outer.IsOver) continue;
            throw new InvalidOperationException(
                $"This flow has lost its hold {lost.Path}, and would wait behind it forever. "
                + "Dispose that hold, and then acquire the lock again.");
        }
    }

    /// <summary>
    /// One acquisition. It keeps its parent's semaphore, or the lock, until it and all nested ones have ended.
    /// </summary>
    private sealed class Level(Reentry owner, Level? previous)
    {
        private readonly SemaphoreSlim _nestedTurn = new(1);
        private readonly Lock _sync = new();
        private volatile Hold? _lock;
        private volatile bool _isOver;
        private Level? _parent;
        private int _users = 1;

        public Reentry Owner => owner;

        /// <summary>The acquisition that the flow had started before this one.</summary>
        public Level? Previous => previous;

        /// <summary>The hold of the lock node; null until this level is granted.</summary>
        public Hold? Lock => _lock;

        /// <summary>True if it has failed or was released.</summary>
        public bool IsOver
        {
            get => _isOver;
            set => _isOver = value;
        }

        public Level Open(Hold hold, Level? parent)
        {
            _parent = parent;
            _lock = hold;
            return this;
        }

        public bool TryRetain()
        {
            lock (_sync)
            {
                if (_isOver || _lock is not { IsHeld: true }) return false;
                _users++;
                return true;
            }
        }

        /// <summary>Waits for the semaphore after <see cref="TryRetain"/>, which it undoes on failure.</summary>
        public async Task<bool> AdmitAsync(Deadline deadline)
        {
            var isAdmitted = false;
            try
            {
                return isAdmitted = _nestedTurn.Wait(0, CancellationToken.None)
                    || await deadline.WithinAsync(_nestedTurn.WaitAsync(deadline.WaitToken)).ConfigureAwait(false);
            }
            finally
            {
                if (!isAdmitted) ReleaseAsync().Forget();
            }
        }

        public Task DismissAsync()
        {
            _nestedTurn.Release();
            return ReleaseAsync();
        }

        public Task CloseAsync()
        {
            _isOver = true;
            return ReleaseAsync();
        }

        private Task ReleaseAsync()
        {
            lock (_sync)
                if (--_users > 0) return Task.CompletedTask;
            return _parent?.DismissAsync() ?? _lock!.DisposeAsync().AsTask();
        }
    }

    private sealed class NestedHold(Hold outer, Level level) : Hold(outer.Client, outer.Path, outer.FencingToken)
    {
        public Level Level => level;

        private protected override Task ReleaseAsync() => level.CloseAsync();
    }
}
