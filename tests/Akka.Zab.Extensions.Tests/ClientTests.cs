using System.Text;
using Akka.Zab.Client;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A client among the services of a host.</summary>
[Collection(OneServerCollection.Name)]
public class ClientTests(OneServer server)
{
    [Fact]
    public async Task A_client_is_bound_from_the_configuration_and_lives_as_long_as_the_host()
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Zab:ConnectionString"] = await server.RootAsync(),
            ["Zab:SessionTimeout"] = "00:00:04",
            ["Zab:Auth:0"] = "digest:ann:secret",
            ["Zab:DefaultAcl"] = "auth::cdrwa,world:anyone:r",
            ["Zab:StartTimeout"] = "00:00:30",
        });
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        builder.Services.AddHealthChecks().AddZab();
        using var host = builder.Build();
        await host.StartAsync();

        var clients = host.Services.GetRequiredService<IZabClientProvider>();
        Assert.NotNull(clients.Current); // the start has waited for it
        var zab = await clients.GetAsync();
        Assert.Same(clients.Current, zab);
        var created = await zab.CreateAsync("/a", [1], CreateMode.Ephemeral);
        Assert.Equal(["digest", "world"], (await zab.GetAclAsync("/a")).Acl.Select(entry => entry.Scheme));
        var health = (await HealthAsync(host)).Entries["zab"];
        Assert.Equal(HealthStatus.Healthy, health.Status);
        Assert.Equal(
            ("Connected", $"0x{zab.SessionId:x}", $"0x{created.Stat.CreatedZxid:x}"),
            (health.Data["state"], health.Data["session"], health.Data["zxid"]));

        Assert.Contains(await zab.WhoAmIAsync(), identity => identity is { Scheme: "digest", Id: "ann" });

        await host.StopAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => clients.GetAsync().AsTask());
        await Assert.ThrowsAnyAsync<ZabException>(() => zab.ExistsAsync("/a"));
        Assert.Equal(HealthStatus.Unhealthy, (await HealthAsync(host)).Status);
    }

    [Fact]
    public async Task The_servers_are_a_connection_string_of_the_application()
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ConnectionStrings:ensemble"] = await server.RootAsync(),
            ["Zab:SessionTimeout"] = "00:00:04",
        });
        builder.AddZabClient("ensemble", options => options.StartTimeout = OneServer.Patience);
        using var host = builder.Build();
        await host.StartAsync();
        Assert.NotNull(host.Services.GetRequiredService<IZabClientProvider>().Current);
        Assert.Equal(4, host.Services.GetRequiredService<IOptions<ZabOptions>>().Value.SessionTimeout.TotalSeconds);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_connection_string_that_is_missing_keeps_the_host_from_starting()
    {
        var builder = OneServer.Builder();
        builder.AddZabClient("ensemble");
        using var host = builder.Build();
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.Contains(refused.Failures, static fault => fault.StartsWith("ConnectionStrings:ensemble is missing"));
    }

    [Theory]
    [InlineData("ConnectionString", null, "Zab:ConnectionString is missing")]
    [InlineData("ConnectionString", "a:b", "Zab:ConnectionString is invalid: \"a:b\" has no port")]
    [InlineData("ConnectTimeout", "00:00:00", "Zab:ConnectTimeout is 00:00:00, but must be at least")]
    [InlineData("MaxOutstandingRequests", "0", "Zab:MaxOutstandingRequests is 0, but must be at least 1.")]
    [InlineData("Auth:0", "secret", "Zab:Auth:0 must be a scheme and credentials")]
    [InlineData("DefaultAcl", "digest:ann:secret:r", "Zab:DefaultAcl: Entry 1 of the ACL is invalid: a digest id")]
    [InlineData("Sasl:User", "bob", "Zab:Sasl must have a User and a Password, or neither.")]
    [InlineData("Sasl:Password", "secret", "Zab:Sasl must have a User and a Password, or neither.")]
    [InlineData("MaxRetryPause", "00:00:00.1", "Zab:MaxRetryPause is 00:00:00.1000000, but must be at least")]
    [InlineData("LockPath", "locks", "Zab:LockPath is invalid: \"locks\"")]
    [InlineData("ConnectionString", "a:1;b:1", "Zab:ConnectionString is invalid: Servers are separated by commas")]
    [InlineData("ConnectionString", "a:1/x,b:1/x", "Zab:ConnectionString is invalid: The chroot comes once")]
    [InlineData("AttemptTimeout", "2", "Zab:AttemptTimeout is 2, which .NET reads as days")]
    [InlineData("Auth", "digest:ann:secret,digest:bob:secret", "Zab:Auth must be a list")]
    [InlineData("Sasl", "bob", "Zab:Sasl must have a User and a Password.")]
    [InlineData("Servers:0", "akka.tcp://zab@a:1", "Zab:Servers must be empty where Zab:ConnectionString is set")]
    public async Task What_is_wrong_in_the_configuration_keeps_the_host_from_starting_and_is_named(
        string key, string? value, string sentence)
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Zab:ConnectionString"] = "127.0.0.1:1",
            [$"Zab:{key}"] = value,
        });
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        using var host = builder.Build();
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.StartsWith(sentence, Assert.Single(refused.Failures), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_text_where_a_list_or_a_section_belongs_is_what_it_says()
    {
        // As Zab__Auth and Zab__Sasl in the environment.
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Zab:ConnectionString"] = $" {await server.RootAsync()}\n",
            ["Zab:Auth"] = "digest:ann:secret",
            ["Zab:Sasl"] = "bob:se cret",
        });
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        using var host = builder.Build();
        await host.StartAsync();
        var zab = await host.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        var identities = await zab.WhoAmIAsync();
        Assert.Contains(identities, identity => identity is { Scheme: "digest", Id: "ann" });
        Assert.Contains(identities, identity => identity is { Scheme: "sasl", Id: "bob" });
        await host.StopAsync();
    }

    [Fact]
    public async Task A_connection_string_may_be_among_those_of_databases()
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?> { ["ConnectionStrings:Zab"] = await server.RootAsync() });
        builder.Services.AddZabClient(builder.Configuration.GetSection("ConnectionStrings:Zab"));
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Null(await (await host.Services.GetRequiredService<IZabClientProvider>().GetAsync()).ExistsAsync("/a"));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("""{ "ConnectionString": ["a:1", "b:1"] }""", "Zab:ConnectionString must be one value")]
    [InlineData("""{ "ConnectionString": "a:1", "Tls": { "Enabled": true } }""", "Zab:Tls must be one value")]
    [InlineData("""{ "ConnectionString": "a:1", "UseTls": true }""", "Zab:UseTls is not a setting; Tls says")]
    [InlineData("""{ "ConnectionString": "a:1", "Ssl": true }""", "Zab:Ssl is not a setting; Tls says")]
    [InlineData("""{ "ConnectionString": "a:1", "Auth": { "digest": "u:p" } }""", "Zab:Auth must be a list of strings")]
    [InlineData("""{ "ConnectionString": "a:1", "Auth": [{ "Scheme": "digest" }] }""", "Zab:Auth must be a list of strings")]
    [InlineData("""{ "ConnectionString": "a:1", "Auth": ["digest u:p"] }""", "Zab:Auth:0 must be a scheme and credentials")]
    [InlineData("""{ "ConnectionString": "a:1", "Sasl": ["u", "p"] }""", "Zab:Sasl must have a User and a Password.")]
    [InlineData("""{ "ConnectionString": "a:1", "Sasl": { "Name": "u" } }""", "Zab:Sasl must have a User and a Password.")]
    [InlineData("""{ "ConnectionString": "a:1", "SessionTimeout": "24:00:00" }""", "Zab:SessionTimeout is 24:00:00, which .NET reads as days")]
    public void No_other_shape_of_a_value_becomes_its_default(string json, string sentence)
    {
        using var text = new MemoryStream(Encoding.UTF8.GetBytes($"{{ \"Zab\": {json} }}"));
        var services = new ServiceCollection();
        services.AddZabClient(new ConfigurationBuilder().AddJsonStream(text).Build().GetSection("Zab"));
        using var all = services.BuildServiceProvider();
        var refused = Assert.Throws<OptionsValidationException>(() => all.GetRequiredService<IOptions<ZabOptions>>().Value);
        Assert.StartsWith(sentence, Assert.Single(refused.Failures), StringComparison.Ordinal);
    }

    [Fact]
    public void The_default_ACL_is_the_actor_systems_unless_the_host_has_one()
    {
        var system = new ZabClientOptions { DefaultAcl = Acl.Creator };
        var own = new ZabOptions { DefaultAcl = "world:anyone:r" };
        Assert.Equal(Acl.Creator, InheritedOptions.Merge(new ZabOptions().ToClientOptions(), system).DefaultAcl);
        Assert.Equal(Acl.ReadOnly, InheritedOptions.Merge(own.ToClientOptions(), system).DefaultAcl);
    }

    [Fact]
    public async Task A_null_is_the_default()
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(typeof(ZabOptions).GetProperties().ToDictionary(
            property => $"Zab:{property.Name}", property => property.Name == "ConnectionString" ? "127.0.0.1:1" : (string?)null));
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        using var host = builder.Build();
        var options = host.Services.GetRequiredService<IOptions<ZabOptions>>().Value;
        Assert.Equal(("", "/locks", new ZabOptions().AttemptTimeout), (options.Chroot, options.LockPath, options.AttemptTimeout));
        Assert.Empty(options.Auth.Concat(options.Servers));
        await host.StartAsync();
        await host.StopAsync();
    }

    [Fact]
    public async Task A_misspelt_key_is_answered_with_the_one_that_is_meant()
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?> { ["Zab:ConectionString"] = "127.0.0.1:1" });
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        using var host = builder.Build();
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.Equal("Zab:ConectionString is not a setting; did you mean Zab:ConnectionString?", refused.Failures.Last());
    }

    [Theory]
    [InlineData("se cret", true)]
    [InlineData("wr ong", false)]
    public async Task A_login_with_SASL_is_bound_from_the_configuration_and_its_password_is_not_logged(
        string password, bool isRight)
    {
        var builder = OneServer.Builder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Zab:ConnectionString"] = await server.RootAsync(),
            ["Zab:Sasl:User"] = "bob",
            ["Zab:Sasl:Password"] = password,
            ["Zab:ConnectOnStart"] = $"{isRight}",
            ["Zab:StartTimeout"] = "00:00:30",
        });
        var log = new LogOfAll();
        builder.Logging.SetMinimumLevel(LogLevel.Trace).AddProvider(log);
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        using var host = builder.Build();
        await host.StartAsync();
        var clients = host.Services.GetRequiredService<IZabClientProvider>();
        if (isRight)
        {
            var zab = await clients.GetAsync();
            Assert.Contains(await zab.WhoAmIAsync(), identity => identity is { Scheme: "sasl", Id: "bob" });
        }
        else
        {
            var refused = await Assert.ThrowsAsync<AuthFailedException>(() => clients.GetAsync().AsTask());
            Assert.DoesNotContain(password, refused.ToString(), StringComparison.Ordinal);
        }
        await host.StopAsync();
        Assert.NotEmpty(log.Lines);
        Assert.DoesNotContain(log.Lines, line => line.Contains(password, StringComparison.Ordinal));
        var options = host.Services.GetRequiredService<IOptionsMonitor<ZabOptions>>().CurrentValue;
        Assert.Equal(password, options.Sasl!.Password);
        Assert.DoesNotContain(password, $"{options} {options.Sasl}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_with_names_are_clients_of_their_own()
    {
        var builder = OneServer.Builder();
        var (orders, stock) = (await server.RootAsync(), await server.RootAsync());
        builder.Services.AddKeyedZabClient("orders", options => options.ConnectionString = orders);
        builder.Services.AddKeyedZabClient("stock", options => options.ConnectionString = stock);
        using var host = builder.Build();
        await host.StartAsync();
        await (await ClientAsync("orders")).CreateAsync("/a", []);
        Assert.Null(await (await ClientAsync("stock")).ExistsAsync("/a"));
        Assert.Null(host.Services.GetService<IZabClientProvider>());
        await host.StopAsync();

        ValueTask<ZabClient> ClientAsync(string name) =>
            host.Services.GetRequiredKeyedService<IZabClientProvider>(name).GetAsync();
    }

    [Fact]
    public async Task A_host_starts_without_its_ensemble_and_says_so()
    {
        var builder = OneServer.Builder();
        builder.Services.AddZabClient(options =>
        {
            options.ConnectionString = "127.0.0.1:1";
            options.ConnectTimeout = TimeSpan.FromMilliseconds(50);
            options.StartTimeout = TimeSpan.FromMilliseconds(1);
        });
        builder.Services.AddHealthChecks().AddZab(failureStatus: HealthStatus.Degraded);
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Equal(HealthStatus.Degraded, (await HealthAsync(host)).Status);
        var clients = host.Services.GetRequiredService<IZabClientProvider>();
        Assert.Null(clients.Current);
        var failed = await Assert.ThrowsAnyAsync<ZabException>(() => clients.GetAsync().AsTask());
        Assert.Equal(ZabError.OperationTimeout, failed.Error);
        Assert.Contains("in time", (await HealthAsync(host)).Entries["zab"].Description, StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_session_that_has_ended_is_followed_by_another()
    {
        var builder = OneServer.Builder();
        builder.Services.AddZabClient(await server.RootAsync());
        using var host = builder.Build();
        await host.StartAsync();
        var clients = host.Services.GetRequiredService<IZabClientProvider>();
        var first = await clients.GetAsync();
        first.Abandon();
        await OneServer.UntilAsync(() => clients.Current is { } next && next != first); // nobody has asked for it
        var second = await clients.GetAsync();
        Assert.NotEqual(first.SessionId, second.SessionId);
        await host.StopAsync();
    }

    [Fact]
    public async Task Those_who_ask_at_the_same_time_share_an_attempt_and_one_who_gives_up_does_not_end_it()
    {
        var attempts = 0;
        var gate = new TaskCompletionSource();
        var root = await server.RootAsync();
        await using var clients = new ZabClientProvider(async cancellation =>
        {
            attempts++;
            await gate.Task.WaitAsync(cancellation);
            return await ZabClient.ConnectAsync(root, null, cancellation);
        }, new ConnectionMonitor(TimeProvider.System, NullLogger.Instance));
        using var impatience = new CancellationTokenSource();
        var impatient = clients.GetAsync(impatience.Token).AsTask();
        var patient = clients.GetAsync().AsTask();
        await impatience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => impatient);
        gate.SetResult();
        Assert.Same(await patient, await clients.GetAsync());
        Assert.Equal(1, attempts);
    }

    private static Task<HealthReport> HealthAsync(IHost host) =>
        host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
}
