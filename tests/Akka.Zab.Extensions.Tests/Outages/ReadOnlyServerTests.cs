using System.Collections.Concurrent;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Recipes;
using Akka.Zab.TestKit;
using Akka.Zab.ZooKeeper;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>An application's next session is at a server that is cut off, read-only, and behind the others.</summary>
public sealed class ReadOnlyServerTests : IAsyncLifetime
{
    private const int Healthy = 1, CutOff = 3;
    private static readonly ZabClientOptions Options = new() { AllowReadOnly = true };

    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TestEnsemble _ensemble = null!;
    private ZabClient _writer = null!;
    private ZabClient? _first;

    public async Task InitializeAsync()
    {
        _ensemble = await InMemoryEnsemble.StartAsync(
            3, "akka.zab { read-only-mode = on, session-timeout.min = 10m }");
        _writer = await ConnectAsync(Healthy, new());
        await _writer.CreateAsync("/config", []);
        await _writer.CreateAsync("/config/Database", "retired"u8.ToArray());
        await _writer.CreateAsync("/json", Document("retired"));
        await using var reader = await ConnectAsync(CutOff, new());
        await reader.SyncAsync();
    }

    public async Task DisposeAsync()
    {
        await _writer.DisposeAsync();
        await _ensemble.DisposeAsync();
    }

    [Theory]
    [InlineData("/config", ZabConfigurationFormat.Subtree)]
    [InlineData("/json", ZabConfigurationFormat.Json)]
    public async Task A_configuration_keeps_its_values_until_a_server_has_a_leader(
        string path, ZabConfigurationFormat format)
    {
        await CutOffAsync();
        await SetAsync("current");
        var configuration = Load(zab => (zab.Path, zab.Format) = (path, format));
        using var _ = (IDisposable)configuration;

        await ReplaceSessionAsync(hasGoneBack: () => configuration["Database"] != "current");

        Assert.Equal("current", configuration["Database"]);
        await HealAsync();
        await SetAsync("next");
        await OneServer.UntilAsync(() => configuration["Database"] == "next");
    }

    [Fact]
    public async Task An_optional_configuration_is_not_wiped_by_a_server_that_lacks_its_znode()
    {
        await CutOffAsync();
        await _writer.CreateAsync("/new", Document("current"));
        var configuration =
            Load(zab => (zab.Path, zab.Format, zab.Optional) = ("/new", ZabConfigurationFormat.Json, true));
        using var _ = (IDisposable)configuration;
        await OneServer.UntilAsync(() => configuration["Database"] == "current");

        await ReplaceSessionAsync(hasGoneBack: () => configuration["Database"] != "current");

        Assert.Equal("current", configuration["Database"]);
    }

    [Fact]
    public async Task An_explicit_reload_keeps_the_values_and_reports_why()
    {
        await CutOffAsync();
        await SetAsync("current");
        var configuration = Load(static zab => zab.ReloadOnChange = false);
        using var _ = (IDisposable)configuration;

        configuration.Reload();

        Assert.Equal("current", configuration["Database"]);
        Assert.True(_refused.Task.IsCompleted);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_application_that_starts_during_the_outage_loads_from_the_read_only_server(bool reloads)
    {
        await CutOffAsync();

        var configuration = Load(
            zab => (zab.Connect, zab.ReloadOnChange) = (_ => ConnectAsync(CutOff, Options), reloads));

        using var disposal = (IDisposable)configuration;
        Assert.Equal("retired", configuration["Database"]);
    }

    [Fact]
    public async Task Akka_discovery_keeps_its_instances_until_a_server_has_a_leader()
    {
        await CutOffAsync();
        var registry = new ZabServiceRegistry(_writer, "/services");
        await registry.RegisterAsync("orders", new ServiceInstance("a", new Uri("http://a")));
        await using var sessions = new ZabSessions(NextSessionAsync);
        using var stop = new CancellationTokenSource();
        var service = new WatchedService(
            new SessionSource(sessions), zab => new ZabServiceRegistry(zab, "/services").WatchAsync("orders"),
            OnError, stop.Token);
        Assert.Single((await service.InstancesAsync()).Instances);
        var known = service.InstancesAsync();

        await ReplaceSessionAsync(hasGoneBack: () => service.InstancesAsync() != known);

        Assert.Single((await service.InstancesAsync()).Instances);
        await HealAsync();
        await registry.RegisterAsync("orders", new ServiceInstance("b", new Uri("http://b")));
        await OneServer.UntilAsync(async () => (await service.InstancesAsync()).Instances.Count == 2);
        await stop.CancelAsync();
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task The_old_session_is_closed_when_a_later_one_gets_full_access(int readOnlySessions)
    {
        var (clock, timeout) = (new FakeTimeProvider(), TimeSpan.FromMinutes(10));
        var options = new ConcurrentQueue<ZabClientOptions>([Options with { Time = clock, SessionTimeout = timeout }]);
        await using var sessions =
            new ZabSessions(_ => ConnectAsync(CutOff, options.TryDequeue(out var first) ? first : Options));
        var mutex = new ZabMutex(sessions, "/lock");
        var old = await mutex.AcquireAsync();
        await CutOffAsync();
        await OneServer.UntilAsync(() =>
        {
            clock.Advance(timeout / 10);
            return old.Client.State == ConnectionState.Expired;
        });
        for (var i = 1; i <= readOnlySessions; i++)
        {
            var client = await sessions.GetAsync();
            Assert.Equal(ConnectionState.ConnectedReadOnly, client.State);
            clock.Advance(timeout * 2);
            if (i < readOnlySessions) await client.DisposeAsync();
        }

        await HealAsync();

        await using var next = await mutex.AcquireAsync().WaitAsync(Hang.Limit);
        Assert.True(next.FencingToken > old.FencingToken);
    }

    [Fact]
    public async Task A_new_client_may_begin_at_the_cut_off_server_although_others_serve()
    {
        await CutOffAsync();

        // The stopped clock delays the search for a server with a leader.
        await using var client = await ZabClient.ConnectAsync(
            $"{_ensemble.ConnectionStringOf(CutOff)},{_ensemble.ConnectionStringOf(Healthy)}",
            Options with { Shuffle = false, Time = new FakeTimeProvider() });

        Assert.Equal(ConnectionState.ConnectedReadOnly, client.State);
    }

    private static byte[] Document(string value) => Encoding.UTF8.GetBytes($$"""{ "Database": "{{value}}" }""");

    private Task<ZabClient> ConnectAsync(int server, ZabClientOptions options) => ZabClient.ConnectAsync(
        _ensemble.ConnectionStringOf(server), options with { ConnectTimeout = Hang.Limit });

    /// <summary>Opens the first session at a healthy server, and later ones at the cut-off server.</summary>
    private async Task<ZabClient> NextSessionAsync(CancellationToken cancellationToken) =>
        _first is null ? _first = await ConnectAsync(Healthy, Options) : await ConnectAsync(CutOff, Options);

    private IConfigurationRoot Load(Action<ZabConfigurationOptions> configure) => new ConfigurationBuilder()
        .AddZab(zab =>
        {
            (zab.Path, zab.Connect, zab.OnError) = ("/config", NextSessionAsync, OnError);
            zab.LoadTimeout = Hang.Limit;
            configure(zab);
        }).Build();

    private void OnError(Exception failure)
    {
        if (failure is ZabException { Error: ZabError.NotReadOnly }) _refused.TrySetResult();
    }

    private async Task SetAsync(string value)
    {
        await _writer.SetDataAsync("/config/Database", Encoding.UTF8.GetBytes(value));
        await _writer.SetDataAsync("/json", Document(value));
    }

    private async Task CutOffAsync()
    {
        _ensemble.Partition(CutOff);
        await _ensemble.WaitForLeaderAsync();
        var port = ZooKeeperPort.Get(_ensemble.SystemOf(CutOff)).Endpoint;
        await OneServer.UntilAsync(async () =>
            (await FourLetterClient.AskAsync(port, "srvr")).Contains("read-only", StringComparison.Ordinal));
        await _writer.SyncAsync();
    }

    private async Task HealAsync()
    {
        _ensemble.Heal();
        await _ensemble.WaitForLeaderAsync();
        await _writer.SyncAsync();
    }

    /// <summary>Expires the first session, and waits until the application has tried to use the next one.</summary>
    private async Task ReplaceSessionAsync(Func<bool> hasGoneBack)
    {
        await _ensemble.ExpireSessionAsync(_first!.SessionId);
        await OneServer.UntilAsync(() => _refused.Task.IsCompleted || hasGoneBack());
    }
}
