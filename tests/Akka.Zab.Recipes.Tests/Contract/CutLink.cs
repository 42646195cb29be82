using Akka.Zab.Client;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>A client's connection, which is cut for a time on its fake clock. Its session outlasts the cut.</summary>
/// <param name="recoversWrites">False to leave the outcome of lost writes unknown, as ZooKeeper does.</param>
internal sealed class CutLink(bool recoversWrites = true) : IAsyncDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private FaultyProxy _proxy = null!;
    private CountingRelay _relay = null!;
    private ZabClient _client = null!;

    public async Task<ZabClient> ConnectAsync(CountingRelay relay, string root, ZabClientOptions options)
    {
        (_relay, _proxy) = (relay, FaultyProxy.Start(relay.Address));
        var pause = TimeSpan.FromMilliseconds(1);
        return _client = await ZabClient.ConnectAsync(
            $"127.0.0.1:{_proxy.Port}{root}",
            options with { Time = _clock, RetryPause = pause, MaxRetryPause = pause, RecoversWrites = recoversWrites });
    }

    /// <summary>Cuts the link when that many more requests are sent. The server still gets the last one.</summary>
    public void CutAt(int request)
    {
        // The callback counts by itself, because a recipe's background request can arrive before it is set.
        _relay.OnRequest = _ =>
        {
            if (Interlocked.Decrement(ref request) == 0) _proxy.Become(Fault.Reset);
        };
    }

    /// <summary>Waits for the cut, and lets it last. Returns false if the call ends before it.</summary>
    public async Task<bool> LastAsync(TimeSpan length, Task call)
    {
        await UntilAsync(() => call.IsCompleted || _client.State == ConnectionState.Disconnected);
        _relay.OnRequest = null;
        if (_client.State != ConnectionState.Disconnected) return false;
        // This takes the session's lock, under which a try sets its timer.
        _client.Session.OnState(static _ => { }).Dispose();
        _clock.Advance(length);
        return true;
    }

    public Task HealAsync() => AwaitAsync(
        _client.ReadStatesAsync().FirstAsync(static state => state == ConnectionState.Connected).AsTask());

    /// <summary>Awaits a call while the link is up and the clock creeps, so that backoffs end.</summary>
    public async Task AwaitAsync(Task call)
    {
        await UntilAsync(() =>
        {
            // A cut at the last request of an earlier call may come only now.
            _proxy.Become(Fault.None);
            return call.IsCompleted;
        });
        await call;
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    private Task UntilAsync(Func<bool> isDone) => Poll.UntilAsync(
        () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(_client.State == ConnectionState.Connected ? 5 : 0.25));
            return isDone();
        },
        Hang.Limit, intervalMs: 1);
}
