namespace Akka.Zab.Client.Recipes;

/// <summary>One party's way through a <see cref="ZabDoubleBarrier"/>, which ends with its session.</summary>
/// <remarks>
/// The znode <c>ready</c> opens the barrier. It has a persistent child for each party that was counted and has not
/// left, which tells a party that returns after an expiry from one of a later computation.
/// </remarks>
internal sealed class BarrierRound(ZabClient zab, string path, int parties)
{
    private readonly WaitingLine _inside = new(zab.Persistent, path + "/inside", WaitNode.ParseOwn);
    private readonly string _ready = path + "/ready";
    private WaitNode? _mine;
    private IDisposable? _use;
    private long _openedAt;
    private volatile bool _hasPassed;

    /// <summary>True once the party has a znode, which it can leave.</summary>
    public bool HasJoined => Volatile.Read(ref _mine) is not null;

    /// <summary>True if the party has passed the entrance, and its session has ended since.</summary>
    public bool HasExpired => _hasPassed && !ZabSessions.IsAlive(zab);

    public async Task EnterAsync(string kind, CancellationToken cancellation)
    {
        using var ready = zab.Hub.Listen(_ready);
        var entrance = new WaitingLine(zab, _inside.Path, WaitNode.ParseOwn);
        // Not cancelled: a node that nobody waits for would be counted all the same.
        var joined = await entrance.JoinAsync(kind, "", [], default).ConfigureAwait(false);
        var mine = _mine = joined.WaitNode;
        try
        {
            await WaitUntilOpenAsync(mine, ready, cancellation).ConfigureAwait(false);
            if (joined.Zxid > _openedAt && !await MayJoinLateAsync(mine).ConfigureAwait(false))
            {
                throw new InvalidOperationException(
                    $"The computation at {path} has ended. Use a new path for the next one, or delete this path.");
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The others must not wait for a party that does not begin. A cancelled one has withdrawn already.
            _inside.LeaveAsync(mine).Forget();
            throw;
        }
        (_use, _hasPassed) = (zab.Session.Outage.Use(), true);
    }

    public async Task LeaveAsync(CancellationToken cancellation)
    {
        var mine = _mine!;
        using var use = _use;
        var leaving = FinishAsync(mine);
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

    /// <summary>Deletes the party's record before its node, so that none is left when the others return.</summary>
    private async Task FinishAsync(WaitNode mine)
    {
        try
        {
            await new SessionSource(zab.Persistent).RetryAsync(
                client => client.DeleteAsync(RecordOf(mine.Kind)), new RetryPolicy(RetryScope.Transient), default)
                .ConfigureAwait(false);
        }
        catch (NoNodeException)
        {
            // The party was not counted, or an earlier attempt has deleted the record.
        }
        finally
        {
            await _inside.LeaveAsync(mine).ConfigureAwait(false);
        }
    }

    /// <summary>True if a late party was counted and has not left, or if a counted one still works.</summary>
    private async Task<bool> MayJoinLateAsync(WaitNode mine)
    {
        if (await zab.Persistent.ExistsAsync(RecordOf(mine.Kind)).ConfigureAwait(false) is not null) return true;
        foreach (var node in await _inside.ReadAsync(default).ConfigureAwait(false))
        {
            if (await zab.Persistent.ExistsAsync(_inside.PathOf(node)).ConfigureAwait(false) is { } oldest)
                return oldest.CreatedZxid < _openedAt;
        }
        return false;
    }

    // The prefix makes a valid name of any kind.
    private string RecordOf(string kind) => $"{_ready}/party-{kind}";

    private async Task WaitUntilOpenAsync(WaitNode mine, WatchListener ready, CancellationToken cancellation)
    {
        using var own = zab.Hub.Listen(_inside.PathOf(mine));
        while (true)
        {
            try
            {
                // The last party opens the barrier for all, so parties do not watch each other.
                if (await IsOpenAsync(cancellation).ConfigureAwait(false)) return;
                if (await TryOpenAsync(cancellation).ConfigureAwait(false)) continue;
                var watch = new GetData(own.Path, Watch: true);
                if (await zab.Persistent.TryReadAsync<DataReply>(watch, cancellation).ConfigureAwait(false) is null)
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
        var open = await zab.Persistent.CallAsync(new Exists(_ready, Watch: true), cancellation).ConfigureAwait(false);
        if (open is ErrorReply { Error: not ZabError.NoNode } error) throw error.ToException(_ready);
        _openedAt = (open as StatReply)?.Stat.CreatedZxid ?? 0;
        return open is StatReply;
    }

    /// <summary>Opens the door if all are there. False if they are not; true says to look again.</summary>
    private async Task<bool> TryOpenAsync(CancellationToken cancellation)
    {
        var line = await _inside.ReadAsync(cancellation).ConfigureAwait(false);
        string[] kinds = [.. line.Select(static node => node.Kind).Distinct()];
        if (kinds.Length < parties) return false;
        try
        {
            // All in one: so all of them are there at that moment, and their nodes' versions say that they are counted.
            await zab.Persistent.MultiAsync(
                [
                    .. line.Select(node => new SetData(_inside.PathOf(node), [])),
                    new Create(_ready, [], zab.DefaultAcl, CreateMode.Persistent),
                    .. kinds.Select(kind => new Create(RecordOf(kind), [], zab.DefaultAcl, CreateMode.Persistent)),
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
                await zab.DeleteAsync(_inside.PathOf(mine), version: 0).ConfigureAwait(false);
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
