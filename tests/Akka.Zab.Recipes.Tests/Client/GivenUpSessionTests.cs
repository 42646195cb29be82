using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A lock holder's fake clock ends its session, which the servers keep for longer than any test.</summary>
public sealed class GivenUpSessionTests : IDisposable
{
    private const string State = "db.client.connection.state";
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromMinutes(10);

    private readonly FakeTimeProvider _clock = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Limit);

    private ZabClientOptions Options => new() { SessionTimeout = SessionTimeout, Time = _clock };

    public void Dispose() => _timeout.Dispose();

    [Theory, InlineData("sasl"), InlineData("digest")]
    public async Task It_is_closed_with_the_usual_login(string scheme)
    {
        await using var server =
            await OneServer.StartAsync(OneServer.User, $"akka.zab.acl.required-schemes = [{scheme}]");

        await AssertClosedAsync(server.Address, scheme == "sasl"
            ? Options with { Sasl = Ensembles.Login }
            : Options with { Credentials = [new AddAuth("digest", "ann:pw"u8.ToArray())] });
    }

    [Fact, Trait("Tier", "System")]
    public async Task It_is_closed_over_TLS()
    {
        using var ca = new Authority();
        await using var server = await OneServer.StartAsync($$"""
            akka.remote.dot-netty.tcp.ssl.certificate { {{Authority.Settings(ca.File(ca.Sign("CN=server")))}} }
            akka.zab.client-port.tls { enabled = on, host = "127.0.0.1", port = 0, authorities = "{{ca.PemFile()}}" }
            """);

        await AssertClosedAsync(
            $"{server.Port.SecureEndpoint}", Options with { Tls = ca.ClientOptions(ca.Sign("CN=orders")) });
    }

    [InstalledTheory(ZooKeeperProcess.Java, ZooKeeperProcess.Jar)]
    [InlineData(false), InlineData(true), Trait("Tier", "System")]
    public async Task It_is_closed_on_Apache_ZooKeeper(bool usesSasl)
    {
        var (process, address, folder) = await Ensembles.StartZooKeeperAsync("maxSessionTimeout=600000");
        using (process) await AssertClosedAsync(address, Options with { Sasl = usesSasl ? Ensembles.Login : null });
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task It_is_closed_over_Akka_messages()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            3, "akka.zab { session-timeout.min = 10m, sessions.hold = 100ms }");
        await using var sessions =
            new ZabSessions(token => ZabClient.ConnectAsync(ensemble.SystemOf(1), [], Options, token));
        var old = await LockAsync(sessions);

        await ensemble.StopAsync(2);
        await ensemble.StopAsync(3);
        await GiveUpAsync(old);
        await ensemble.RestartAsync(2);
        await ensemble.WaitForLeaderAsync();

        Assert.True((await LockAsync(sessions)).FencingToken > old.FencingToken);
    }

    [Fact]
    public async Task It_stays_until_the_next_session_is_open_and_metrics_ignore_its_close()
    {
        await using var server = await OneServer.StartAsync();
        await using var proxy = FaultyProxy.Start(server.Address);
        var (other, root) = (await server.Ensemble.ConnectAsync(), $"/{Guid.NewGuid():N}");
        await other.CreateAsync(root, []);
        using var metrics = new TelemetryRecorder(root);
        await using var sessions = new ZabSessions($"127.0.0.1:{proxy.Port}{root}", Options);
        await OutageAsync(proxy, await LockAsync(sessions));

        Assert.Null(await new ZabMutex(other, $"{root}/lock").TryAcquireAsync(TimeSpan.Zero));

        await LockAsync(sessions);
        await sessions.DisposeAsync();
        Assert.Equal(2, metrics.Sum("zab.client.connection.changes", State, "connected"));
        Assert.Equal(1, metrics.Sum("zab.client.connection.changes", State, "closed"));
    }

    [Theory, InlineData("answered"), InlineData("disposal times out"), InlineData("close times out")]
    public async Task A_disposal_waits_for_both_closes_together(string outcome)
    {
        await using var server = await OneServer.StartAsync();
        await using FaultyProxy first = FaultyProxy.Start(server.Address), second = FaultyProxy.Start(server.Address);
        var ports = new Queue<int>([first.Port, second.Port]);
        var sessions = new ZabSessions(token => ZabClient.ConnectAsync($"127.0.0.1:{ports.Dequeue()}", Options, token));
        await OutageAsync(first, await LockAsync(sessions));
        var reattaching = first.StallAt(static _ => true);
        var current = await sessions.GetAsync();
        await reattaching.WaitAsync(_timeout.Token);
        Task disposing;

        if (outcome == "close times out")
        {
            await current.DisposeAsync();
            _clock.Advance(SessionTimeout);
            disposing = sessions.DisposeAsync().AsTask();
        }
        else if (outcome == "disposal times out")
        {
            second.Become(Fault.Stall);
            disposing = sessions.DisposeAsync().AsTask();
            _clock.Advance(Options.AttemptTimeout);
        }
        else
        {
            disposing = sessions.DisposeAsync().AsTask();
            await ZabSessions.WhenOverAsync(current, _timeout.Token);
            Assert.False(disposing.IsCompleted);
            first.Become(Fault.None);
        }

        await disposing.WaitAsync(_timeout.Token);
        var next = await new ZabMutex(await server.Ensemble.ConnectAsync(), "/lock").TryAcquireAsync(TimeSpan.Zero);
        Assert.Equal(outcome == "answered", next is not null);
    }

    private async Task AssertClosedAsync(string server, ZabClientOptions options)
    {
        await using var proxy = FaultyProxy.Start(server);
        await using var sessions = new ZabSessions($"127.0.0.1:{proxy.Port}", options);
        var old = await LockAsync(sessions);

        await OutageAsync(proxy, old);

        Assert.True((await LockAsync(sessions)).FencingToken > old.FencingToken);
    }

    private Task<Hold> LockAsync(ZabSessions sessions) => new ZabMutex(sessions, "/lock").AcquireAsync(_timeout.Token);

    private async Task OutageAsync(FaultyProxy proxy, Hold hold)
    {
        proxy.Become(Fault.Reset);
        await GiveUpAsync(hold);
        proxy.Become(Fault.None);
    }

    private async Task GiveUpAsync(Hold hold)
    {
        var began = _clock.GetTimestamp();
        await OneServer.UntilAsync(() => hold.Client.State == ConnectionState.Disconnected);
        await OneServer.UntilAsync(() =>
        {
            _clock.Advance(SessionTimeout / 10);
            return hold.Client.State == ConnectionState.Expired;
        });
        Assert.True(_clock.GetElapsedTime(began) >= SessionTimeout && hold.Lost.IsCancellationRequested);
    }
}
