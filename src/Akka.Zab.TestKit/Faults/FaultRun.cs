using System.Collections.Concurrent;
using Akka.Zab.Client;

namespace Akka.Zab.TestKit;

/// <summary>A run of <see cref="TestEnsemble.RunWithFaultsAsync"/>, as its body sees it.</summary>
/// <remarks>A server fault lasts until the next one, so the ensemble keeps its majority.</remarks>
public sealed class FaultRun
{
    private readonly int _seed;
    private readonly ServerGroup _servers;
    private readonly ClientNetwork _network;
    private readonly TestClients _clients;
    private readonly FaultSchedule _schedule;
    private readonly SemaphoreSlim _injecting = new(1);
    private readonly CancellationTokenSource _ended = new();
    private readonly TaskCompletionSource _injectionFailed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _injected = [];

    // Clients are numbered in the order of their first fault point, because session ids differ between runs.
    private readonly Dictionary<long, int> _numbers = [];
    private bool _isOver;

    internal FaultRun(int seed, ServerGroup servers, ClientNetwork network, TestClients clients)
    {
        (_seed, _servers, _network, _clients) = (seed, servers, network, clients);
        _schedule = new FaultSchedule(seed, servers.Size);
    }

    /// <summary>Cancelled when the run ends, which includes its timeout.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>
    /// Marks a place where your code could stall, such as before a write to a database. One point in three gets a fault, which is
    /// complete when this returns. Does nothing after the run.
    /// </summary>
    /// <param name="client">The client that a session fault hits.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The client did not connect to this ensemble.</exception>
    /// <exception cref="InvalidOperationException">The body itself has taken the ensemble's majority away.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public async Task PointAsync(ZabClient client, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        _network.ThrowIfUnknown(client.SessionId);
        // Clients are awaited outside the injection, because their writes may be waiting at fault points of their own.
        var kind = await InjectAsync(client.SessionId, client).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (kind == FaultKind.ExpireSession) await _clients.EndedAsync(client, cancellationToken).ConfigureAwait(false);
        else if (kind is not null) await _clients.ReconnectedAsync(cancellationToken).ConfigureAwait(false);
    }

    internal async Task<IReadOnlyList<string>> RunAsync(
        Func<FaultRun, Task> body, bool atWrites, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        if (atWrites) _network.BeforeWrite = BeforeWriteAsync;
        try
        {
            var first = Task.WhenAny(Task.Run(() => body(this), cancellationToken), _injectionFailed.Task);
            await ((Task)first).WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first.IsCompleted) await first.Unwrap().ConfigureAwait(false);
            else failure = new TimeoutException($"The body did not finish within {timeout.TotalSeconds:0.###} s.");
        }
        catch (Exception e)
        {
            failure = e;
        }

        try
        {
            await EndAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failure ??= e;
        }

        cancellationToken.ThrowIfCancellationRequested();
        return failure is null ? [.. _injected] : throw new FaultRunException(_seed, [.. _injected], failure);
    }

    private async Task EndAsync()
    {
        _network.BeforeWrite = null;
        await _injecting.WaitAsync().ConfigureAwait(false);
        _isOver = true;
        _injecting.Release();
        await _ended.CancelAsync().ConfigureAwait(false);
        foreach (var session in _numbers.Keys) _network.TakeLostReply(session);
        _network.Heal();
        await RepairAsync().ConfigureAwait(false);
        await _clients.ReconnectedAsync(CancellationToken.None).ConfigureAwait(false);
    }

    private async Task BeforeWriteAsync(long session)
    {
        try
        {
            await InjectAsync(session, null).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            _injectionFailed.TrySetException(e);
        }
    }

    private async Task<FaultKind?> InjectAsync(long session, ZabClient? client)
    {
        await _injecting.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_isOver) return null;
            _numbers.TryAdd(session, _numbers.Count + 1);
            if (_schedule.Next() is not { } fault) return null;
            _injected.Enqueue(fault.Describe(_numbers[session]));
            switch (fault.Kind)
            {
                case FaultKind.ExpireSession:
                    await _servers.ExpireAsync(session, CancellationToken.None).ConfigureAwait(false);
                    break;
                case FaultKind.Disconnect when client is not null:
                    _clients.Disconnect(client, isolate: false);
                    break;
                case FaultKind.Disconnect:
                    _network.Disconnect(session);
                    break;
                case FaultKind.LoseNextReply:
                    _network.LoseNextReply(session);
                    break;
                default:
                    // Otherwise the outcome of the waiting write would depend on the server that its client happened to pick.
                    if (client is null) _network.Disconnect(session, isolate: true);
                    await BreakServerAsync(fault).ConfigureAwait(false);
                    if (client is null) _network.Admit(session);
                    break;
            }
            return fault.Kind;
        }
        finally
        {
            _injecting.Release();
        }
    }

    private async Task BreakServerAsync(Fault fault)
    {
        var leader = await RepairAsync().ConfigureAwait(false);
        if (fault.Kind == FaultKind.Partition) _servers.Network.Partition([fault.Server]);
        else if (fault.Kind == FaultKind.Restart) await _servers.RestartAsync(fault.Server).ConfigureAwait(false);
        else await _servers.StopAsync(fault.Kind == FaultKind.KillLeader ? leader : fault.Server).ConfigureAwait(false);
        await _servers.LeaderAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Reconnects and restarts all servers; returns the leader's id.</summary>
    private async Task<int> RepairAsync()
    {
        _servers.Network.Heal();
        for (var id = 1; id <= _servers.Size; id++)
            if (!_servers.IsRunning(id)) await _servers.RestartAsync(id).ConfigureAwait(false);
        return await _servers.LeaderAsync(CancellationToken.None).ConfigureAwait(false);
    }
}
