using System.Collections.Concurrent;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A host survives wrong settings, ACLs and callbacks, and logs them.</summary>
[Collection(OneServerCollection.Name)]
public sealed class MistakeTests(OneServer server) : IAsyncLifetime
{
    private static readonly Acl[] Unreadable = [new(Permissions.All & ~Permissions.Read, "world", "anyone")];

    private readonly HostApplicationBuilder _builder = OneServer.Builder();
    private readonly LogOfAll _log = new();
    private string _root = "";
    private ZabClient _zab = null!;
    private IHost? _host;

    public async Task InitializeAsync()
    {
        _root = await server.RootAsync();
        _zab = await ZabClient.ConnectAsync(_root);
        _builder.Logging.AddProvider(_log);
        _builder.Configuration.AddInMemoryCollection([new("Zab:ConnectionString", _root)]);
        _builder.Services.AddZabClient(_builder.Configuration.GetSection("Zab"));
        _builder.Services.AddHealthChecks().AddZab();
        await SetAsync("/config/Limit", "1");
    }

    public async Task DisposeAsync()
    {
        if (_host is not null) await _host.StopAsync();
        _host?.Dispose();
        _builder.Configuration.Dispose();
        await _zab.DisposeAsync();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_unreadable_root_is_not_reported_as_missing(bool reloads)
    {
        await _zab.SetAclAsync("/config", Unreadable);
        var failure = Assert.Throws<InvalidOperationException>(() => _builder.Configuration.AddZab(source =>
            (source.ConnectionString, source.Path, source.ReloadOnChange) = (_root, "/config", reloads)));
        Assert.IsType<NoAuthException>(failure.InnerException);
    }

    [Fact]
    public async Task Optional_configuration_logs_an_unreadable_root_and_loads_when_it_is_readable()
    {
        await _zab.SetAclAsync("/config", Unreadable);
        _builder.Configuration.AddZab(_root, "/config", optional: true);
        await StartAsync();
        Assert.True(IsLogged("configuration at /config"));

        await _zab.SetAclAsync("/config", Acl.Open);
        await OneServer.UntilAsync(() => _builder.Configuration["Limit"] == "1");
    }

    [Fact]
    public void Configuration_names_the_client_that_it_lacks()
    {
        var failure = Assert.Throws<InvalidOperationException>(() => _builder.AddZabConfiguration("/a", client: "b"));
        Assert.Contains("AddKeyedZabClient(\"b\")", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Configuration_says_why_a_client_of_the_actor_system_cannot_serve_it()
    {
        var builder = OneServer.Builder();
        builder.Services.AddSingleton(server.System).AddZabClient();

        var failure = Assert.Throws<InvalidOperationException>(() => builder.AddZabConfiguration("/a"));

        Assert.Contains("Set its ConnectionString", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("AddZabClient", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_child_that_keeps_a_container_is_no_key()
    {
        await SetAsync("/config/Limit/zab-keep", "");

        _builder.AddZabConfiguration("/config");

        Assert.Equal([new("Limit", "1")], _builder.Configuration.GetSection("Limit").AsEnumerable());
    }

    [Fact]
    public async Task An_unreadable_key_of_an_optional_configuration_is_left_out_and_logged()
    {
        await _zab.CreateAsync("/config/Secret", [1], acl: Unreadable);
        _builder.Configuration.AddZab(options =>
        {
            options.ConnectionString = _root;
            options.Path = "/config";
            options.Optional = true;
            options.LoadTimeout = Hang.Limit;
        });
        await StartAsync();
        Assert.Equal(("1", null), (_builder.Configuration["Limit"], _builder.Configuration["Secret"]));
        Assert.True(IsLogged("/config/Secret"));
    }

    [Fact]
    public async Task A_listener_that_refuses_a_value_is_called_once_for_it()
    {
        var seen = new ConcurrentQueue<string?>();
        var errors = new ConcurrentQueue<Exception>();
        _builder.Configuration.AddZab(source =>
            (source.ConnectionString, source.Path, source.OnError) = (_root, "/config", errors.Enqueue));
        using var listener = ChangeToken.OnChange(((IConfiguration)_builder.Configuration).GetReloadToken, () =>
        {
            seen.Enqueue(_builder.Configuration["Limit"]);
            _builder.Configuration.GetValue<int>("Limit");
        });

        await SetAsync("/config/Limit", "2O");
        await OneServer.UntilAsync(() => !errors.IsEmpty);
        // The ACL makes a restart of the provider fail, but does not affect its watch.
        await _zab.SetAclAsync("/config", Unreadable);
        await SetAsync("/config/Limit", "3");

        await OneServer.UntilAsync(() => seen.Contains("3") || errors.Count > 1);
        Assert.Equal(["2O", "3"], seen);
    }

    [Fact]
    public async Task Reloading_continues_after_the_error_callback_throws()
    {
        var calls = 0;
        await SetAsync("/json", "{}");
        _builder.Configuration.AddZab(source =>
        {
            (source.ConnectionString, source.Path, source.Format) = (_root, "/json", ZabConfigurationFormat.Json);
            source.OnError = _ => throw new IOException($"Call {Interlocked.Increment(ref calls)} has failed.");
        });
        await StartAsync();

        await SetAsync("/json", "{");
        await OneServer.UntilAsync(() => IsLogged("Call 1 has failed.") || calls > 1);
        Assert.True(IsLogged("is not JSON"));
        await SetAsync("/json", """{ "Limit": 2 }""");

        await OneServer.UntilAsync(() => _builder.Configuration["Limit"] == "2");
    }

    [Theory]
    [InlineData("""{ "Enabled": ture, "Password": "hunter2" }""", "line 1")]
    [InlineData("""{ "Limit": "hunter2" }""", "'Limit'")]
    public async Task A_mistake_is_logged_without_the_values(string document, string place)
    {
        await SetAsync("/json", "{}");
        _builder.Configuration.AddZab(source =>
            (source.ConnectionString, source.Path, source.Format) = (_root, "/json", ZabConfigurationFormat.Json));
        await StartAsync();
        using var listener = ChangeToken.OnChange(
            ((IConfiguration)_builder.Configuration).GetReloadToken,
            () => _builder.Configuration.GetValue<int>("Limit"));

        await SetAsync("/json", document);

        await OneServer.UntilAsync(() => IsLogged("configuration at /json"));
        Assert.Equal((true, false), (IsLogged(place), IsLogged("hunter2")));
    }

    [Fact]
    public async Task A_failed_manual_reload_does_not_fail_the_next()
    {
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddZab(source =>
            (source.ConnectionString, source.Path, source.ReloadOnChange) = (_root, "/config/Limit", false)).Build();
        await _zab.DeleteAsync("/config/Limit");
        Assert.Throws<InvalidOperationException>(configuration.Reload);

        await SetAsync("/config/Limit/Mail", "2");
        configuration.Reload();

        Assert.Equal("2", configuration["Mail"]);
    }

    [Theory, InlineData("SessionTimeout", "10s"), InlineData("ConnectionString", "a:x"), InlineData("LockPath", "x")]
    public async Task A_mistyped_client_option_is_logged_and_the_last_valid_ones_stay(string key, string value)
    {
        var services = await StartAsync();
        var clients = services.GetRequiredService<IZabClientProvider>();
        var first = await clients.GetAsync();

        _builder.Configuration[$"Zab:{key}"] = value;
        Assert.Throws<AggregateException>(((IConfigurationRoot)_builder.Configuration).Reload);

        Assert.True(IsLogged($"Zab:{key}"));
        var health = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Status);
        await first.DisposeAsync();
        await using var handle = await services.GetRequiredService<IZabLockProvider>().CreateLock("a").AcquireAsync();
        Assert.NotSame(first, clients.Current);
    }

    [Fact]
    public async Task An_instance_that_starts_before_its_connection_is_never_listed_as_unhealthy()
    {
        await using var proxy = FaultyProxy.Start(server.Address);
        proxy.Become(Fault.Reset);
        _builder.Configuration["Zab:ConnectionString"] = $"127.0.0.1:{proxy.Port}{_root[server.Address.Length..]}";
        Register("http://127.0.0.1:1", TimeSpan.FromHours(1));
        await StartAsync();
        await OneServer.UntilAsync(() => IsLogged("No session with the ensemble yet"));

        proxy.Become(Fault.None);

        Assert.True((await InstanceAsync()).Healthy);
        await _host!.StopAsync();
    }

    [Fact]
    public async Task An_unhealthy_instance_is_checked_again_in_a_new_session()
    {
        var status = HealthStatus.Unhealthy;
        _builder.Services.AddHealthChecks().AddCheck("own", () => new HealthCheckResult(status));
        Register("http://127.0.0.1:1", TimeSpan.FromHours(1));
        var services = await StartAsync();
        Assert.False((await InstanceAsync()).Healthy);

        status = HealthStatus.Healthy;
        await server.ExpireAsync(services.GetRequiredService<IZabClientProvider>().Current!);

        await OneServer.UntilAsync(async () => (await InstanceAsync()).Healthy);
    }

    [Theory, InlineData("0.0.0.0"), InlineData("[::]")]
    public async Task A_wildcard_address_is_registered_with_the_host_name(string host)
    {
        Register($"http://{host}:8080/api", TimeSpan.FromHours(1));
        await StartAsync();
        Assert.Equal(new Uri($"http://{System.Net.Dns.GetHostName()}:8080/api"), (await InstanceAsync()).Address);
        Assert.True(IsLogged(host));
    }

    [Fact]
    public async Task An_invalid_health_interval_is_logged()
    {
        Register("http://127.0.0.1:1", TimeSpan.Zero);
        await StartAsync();
        await InstanceAsync();
        await _host!.StopAsync();
        Assert.True(IsLogged("is no longer checked"));
    }

    [Fact]
    public async Task An_unreadable_registry_is_logged_and_loaded_when_it_is_readable()
    {
        await new ZabServiceRegistry(_zab, "/services").RegisterAsync("a", new("1", new Uri("http://127.0.0.1:1")));
        await _zab.SetAclAsync("/services", Unreadable);
        var clients = (await StartAsync()).GetRequiredService<IZabClientProvider>();
        using var cache = new RegistryCache(clients, static () => null, new(), TimeProvider.System, _log);

        Assert.Empty((await cache.GetAsync(isRequired: true, default)).State.Services!);
        await OneServer.UntilAsync(() => IsLogged("/services cannot be read"));
        await _zab.SetAclAsync("/services", Acl.Open);

        await OneServer.UntilAsync(async () => (await cache.GetAsync(true, default)).State.Services!.Contains("a"));
    }

    private void Register(string address, TimeSpan interval) => _builder.Services.AddZabServiceRegistration((_, me) =>
        (me.Service, me.Address, me.ReportHealth, me.HealthInterval) = ("orders", new Uri(address), true, interval));

    private async Task<ServiceInstance> InstanceAsync()
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        var lists = new ZabServiceRegistry(_zab, "/services").WatchAsync("orders", limit.Token);
        return (await lists.FirstAsync(static instances => instances.Count > 0))[0];
    }

    private async Task<IServiceProvider> StartAsync()
    {
        _host = _builder.Build();
        await _host.StartAsync();
        return _host.Services;
    }

    private bool IsLogged(string text) => _log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private async Task SetAsync(string path, string value)
    {
        if (await _zab.ExistsAsync(path) is null) await _zab.CreatePathAsync(path);
        await _zab.SetDataAsync(path, Encoding.UTF8.GetBytes(value));
    }
}
