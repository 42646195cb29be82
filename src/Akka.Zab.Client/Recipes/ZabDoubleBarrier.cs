namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Lets several parties start and finish a computation together: none starts before all have entered, and none leaves
/// before all are done. A party whose session ends counts as done.
/// </summary>
/// <remarks>
/// Scales to hundreds of parties, not tens of thousands: the last to enter writes to every party's znode in one
/// transaction. An object is one party, so each task needs its own.
/// </remarks>
public sealed class ZabDoubleBarrier
{
    private readonly ZabClient _zab;
    private readonly WaitingLine _inside;
    private readonly string _ready;
    private readonly int _parties;
    private readonly string _kind;
    private WaitNode? _mine;
    private IDisposable? _use;
    private int _isEntered;

    /// <param name="zab">The client.</param>
    /// <param name="path">A znode used only by this computation; use a new one for each run.</param>
    /// <param name="parties">The number of parties; at least 1, and the same for all.</param>
    /// <param name="name">
    /// The party's name: one path component. Objects with the same name count as one party, so a process that replaces
    /// a crashed one is counted once, even while the old session is alive; the party remains present until that session
    /// ends. Null for a unique party.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The path is not absolute, or is the root; the number of parties is below 1; or the name is not one path
    /// component.
    /// </exception>
    public ZabDoubleBarrier(ZabClient zab, string path, int parties, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(zab);
        ArgumentOutOfRangeException.ThrowIfLessThan(parties, 1);
        if (name is not null) Paths.CheckName(name);
        _zab = zab;
        _inside = new WaitingLine(zab.Persistent, Paths.Check(path) + "/inside", WaitNode.ParseOwn);
        _ready = path + "/ready";
        _parties = parties;
        // What a node is for ends with the first dash.
        _kind = name?.Replace("%", "%25", StringComparison.Ordinal).Replace("-", "%2D", StringComparison.Ordinal)
            ?? Guid.NewGuid().ToString("N");
    }

    /// <summary>Waits until all parties have entered.</summary>
    /// <param name="cancellation">
    /// Withdraws this party. If all parties had already entered, the call returns normally. While disconnected that
    /// cannot be determined, so the call waits for a reconnect or the end of the session.
    /// </param>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="InvalidOperationException">This object is entering or has entered.</exception>
    /// <exception cref="NoNodeException">The party's znode was deleted while it waited; it is not counted.</exception>
    /// <exception cref="OperationCanceledException">The party has withdrawn, and is not counted.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; if this party was counted, it counts as done.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to take part.</exception>
    public async Task EnterAsync(CancellationToken cancellation = default)
    {
        if (Interlocked.Exchange(ref _isEntered, 1) != 0)
        {
            throw new InvalidOperationException(
                "This party has entered the barrier already. Create a ZabDoubleBarrier object for each party.");
        }
        WaitNode? mine = null;
        try
        {
            cancellation.ThrowIfCancellationRequested();
            using var ready = _zab.Hub.Listen(_ready);
            var entrance = new WaitingLine(_zab, _inside.Path, WaitNode.ParseOwn);
            // Not cancelled: a node that nobody waits for would be counted all the same.
            _mine = mine = (await entrance.JoinAsync(_kind, "", [], default).ConfigureAwait(false)).WaitNode;
            await WaitUntilOpenAsync(mine, ready, cancellation).ConfigureAwait(false);
            _use = _zab.Hub.Outage.Use();
        }
        catch (Exception e)
        {
            // The others must not wait for a party that does not begin. A cancelled one has withdrawn already.
            if (mine is not null && e is not OperationCanceledException) _inside.LeaveAsync(mine).Forget();
            if (Interlocked.CompareExchange(ref _mine, null, mine) == mine) Volatile.Write(ref _isEntered, 0);
            throw;
        }
    }

    /// <summary>Marks this party as done, and waits until all parties are.</summary>
    /// <param name="cancellation">Cancels the wait; this party stays done.</param>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="InvalidOperationException">This object has not entered.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; this party counts as done.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to take part.</exception>
    public async Task LeaveAsync(CancellationToken cancellation = default)
    {
        var mine = Interlocked.Exchange(ref _mine, null)
            ?? throw new InvalidOperationException("This party has not entered the barrier.");
        using var use = _use;
        Volatile.Write(ref _isEntered, 0);
        var leaving = _inside.LeaveAsync(mine);
        leaving.Forget();
        await leaving.WaitAsync(cancellation).ConfigureAwait(false);
        while (true)
        {
            // Who was counted was there before the door opened, and so is in everything that is read after it.
            var line = await _inside.ReadAsync(cancellation).ConfigureAwait(false);
            if (line.Count == 0) return;
            // Any one that is left will do: when it has gone, look again. Not all the same one, so that few are woken.
            var other = line[(int)((uint)(mine.Sequence * 0x9E3779B1L) % (uint)line.Count)];
            await _inside.WatchAsync(other, new Deadline(cancellation)).ConfigureAwait(false);
        }
    }

    private async Task WaitUntilOpenAsync(WaitNode mine, WatchListener ready, CancellationToken cancellation)
    {
        using var own = _zab.Hub.Listen(_inside.PathOf(mine));
        while (true)
        {
            try
            {
                // The last party opens the barrier for all, so parties do not watch each other.
                if (await IsOpenAsync(cancellation).ConfigureAwait(false)) return;
                if (await TryOpenAsync(cancellation).ConfigureAwait(false)) continue;
                var watch = new GetData(own.Path, Watch: true);
                if (await _zab.Persistent.TryReadAsync<DataReply>(watch, cancellation).ConfigureAwait(false) is null)
                    throw new NoNodeException(own.Path).Because("The party's znode was deleted. Enter again.");
                await WatchListener.EitherAsync(ready, own, cancellation).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                cancellation = default;
                // A party that cannot withdraw was counted, so the barrier is open.
                if (await WithdrawAsync(mine).ConfigureAwait(false)) throw;
            }
        }
    }

    private async Task<bool> IsOpenAsync(CancellationToken cancellation)
    {
        var open = await _zab.Persistent.CallAsync(new Exists(_ready, Watch: true), cancellation).ConfigureAwait(false);
        if (open is ErrorReply { Error: not ZabError.NoNode } error) throw error.ToException(_ready);
        return open is StatReply;
    }

    /// <summary>Opens the door if all are there. False if they are not; true says to look again.</summary>
    private async Task<bool> TryOpenAsync(CancellationToken cancellation)
    {
        var line = await _inside.ReadAsync(cancellation).ConfigureAwait(false);
        if (line.DistinctBy(static node => node.Kind).Count() < _parties) return false;
        try
        {
            // All in one: so all of them are there at that moment, and their nodes' versions say that they are counted.
            await _zab.Persistent.MultiAsync(
                [
                    .. line.Select(node => new SetData(_inside.PathOf(node), [])),
                    new Create(_ready, [], _zab.DefaultAcl, CreateMode.Persistent),
                ], cancellation).ConfigureAwait(false);
        }
        catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.NodeExists or ZabError.ConnectionLoss)
        {
            // One has withdrawn, or another has opened it, or nobody knows.
        }
        return true;
    }

    /// <summary>Takes a node back, unless it has been counted.</summary>
    private async Task<bool> WithdrawAsync(WaitNode mine)
    {
        while (true)
        {
            try
            {
                await _zab.DeleteAsync(_inside.PathOf(mine), version: 0).ConfigureAwait(false);
                return true;
            }
            catch (ZabException e) when (e.Error == ZabError.BadVersion)
            {
                return false;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode)
            {
                return true;
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                // Its name is nobody else's: to try again does no harm.
            }
        }
    }
}
