using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Serialization;
using Akka.Zab.Client;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Recipes;
using Lookup = Akka.Discovery.Lookup;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Background loops outlast bad documents, callbacks and connect functions, and log them.</summary>
public sealed partial class BackgroundFailureTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private static readonly Acl[] Unreadable = [new(Permissions.Admin, "world", "anyone")];

    private readonly ConcurrentQueue<string> _log = new();

    [Fact]
    public async Task A_configuration_reports_a_value_that_its_type_refuses_and_follows_the_next()
    {
        var zab = await LoggingClientAsync();
        await zab.CreateAsync("/c", Bytes("""{ "Size": 1 }"""));
        await using var pool = await ZabConfiguration<Pool>.StartAsync(zab, "/c", PoolJson.Default.Pool, Patient);

        await zab.SetDataAsync("/c", Bytes("""{ "Size": -1 }"""));
        await LoggedAsync("/c", "invalid");
        Assert.IsType<ArgumentOutOfRangeException>(pool.Invalid?.InnerException);
        Assert.Equal(1, pool.Current?.Size);
        await zab.SetDataAsync("/c", Bytes("""{ "Size": ture, "Password": "hunter2" }"""));
        await LoggedAsync("/c", "line 1");
        Assert.DoesNotContain(_log, static line => line.Contains("hunter2"));

        await zab.SetDataAsync("/c", Bytes("""{ "Size": 2 }"""));
        await pool.ReadAsync(Patient).FirstAsync(static now => now?.Size == 2);
        Assert.Null(pool.Invalid);
    }

    [Fact]
    public async Task A_first_load_throws_what_the_type_throws()
    {
        var zab = await Client(Via.Wire);
        await zab.CreateAsync("/c", Bytes("""{ "Size": -1 }"""));

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => ZabConfiguration<Pool>.StartAsync(zab, "/c", PoolJson.Default.Pool, Patient));
    }

    [Fact]
    public async Task A_configuration_that_may_not_read_logs_the_reason_and_recovers()
    {
        var zab = await LoggingClientAsync();
        await zab.CreateAsync("/c", []);
        await using var pool = await ZabConfiguration<Pool>.StartAsync(zab, "/c", PoolJson.Default.Pool, Patient);

        await zab.MultiAsync([new Delete("/c"), new Create("/c", Bytes("""{ "Size": 2 }"""), Unreadable)]);

        await LoggedAsync("/c", "may be outdated");
        await zab.SetAclAsync("/c", zab.DefaultAcl);
        await pool.ReadAsync(Patient).FirstAsync(static now => now?.Size == 2);
    }

    [Fact]
    public async Task A_cache_keeps_its_content_while_it_may_not_read_its_root()
    {
        var zab = await LoggingClientAsync();
        await zab.CreatePathAsync("/c/a");
        await using var cache = await ZnodeCache.StartAsync(zab, "/c", Patient);

        await zab.SetAclAsync("/c", Unreadable);
        zab.Hub.Interrupted("/c");

        await LoggedAsync("/c", "may be outdated");
        Assert.Equal(["/c", "/c/a"], cache.Current.Keys);
    }

    [Fact]
    public async Task A_reload_drops_only_the_znode_that_has_become_unreadable_and_logs_that()
    {
        var zab = await LoggingClientAsync();
        await zab.CreatePathAsync("/c/a/below");
        await using var cache = await ZnodeCache.StartAsync(zab, "/c", Patient);
        var (below, changes) = (cache.Current["/c/a/below"], cache.ReadChangesAsync(Patient));

        await zab.SetAclAsync("/c/a", Unreadable);
        zab.Hub.Interrupted("/c");

        Assert.Equal("/c/a", Assert.Single(await changes.FirstAsync()).Path);
        Assert.Same(below, cache.Current["/c/a/below"]);
        await LoggedAsync("/c/a", "no longer read");
    }

    [Fact]
    public async Task A_cache_yields_the_changes_between_the_call_and_the_first_read()
    {
        var zab = await Client(Via.Wire);
        await using var cache = await ZnodeCache.StartAsync(zab, "/c", Patient);

        var changes = cache.ReadChangesAsync(Patient);
        await zab.CreateAsync("/c", []);
        await OneServer.UntilAsync(() => cache.Current.Count == 1);
        await zab.CreateAsync("/c/later", []);

        Assert.Equal("/c", (await changes.FirstAsync())[0].Path);
    }

    [Fact]
    public async Task A_failed_connect_is_logged_by_the_previous_client_and_reported_by_partitions()
    {
        var (first, connects) = (await LoggingClientAsync(), 0);
        await using var sessions = new ZabSessions(
            _ => ++connects == 1 ? Task.FromResult(first) : throw new IOException("No certificate yet."));
        await using var cache = await ZnodeCache.StartAsync(sessions, "/c", Patient);

        await first.DisposeAsync();

        await LoggedAsync("retrying", "No certificate yet.");
        var problem = new TaskCompletionSource<PartitionProblem>(TaskCreationOptions.RunContinuationsAsynchronously);
        new ZabPartitions(sessions, "/p", "w", 1) { OnProblem = found => problem.TrySetResult(found) }
            .RunAsync(static (_, _, _) => Task.CompletedTask, Patient).Forget();
        Assert.IsType<IOException>((await problem.Task.WaitAsync(Patient)).Exception);
    }

    [Fact]
    public async Task A_disposed_object_of_the_connect_function_does_not_end_a_wait()
    {
        var connects = 0;
        await using var sessions = new ZabSessions(
            _ => ++connects == 1 ? throw new ObjectDisposedException("vault") : Client(Via.Wire));

        await using var lead = await new ZabElection(sessions, "/e", "a").LeadAsync(Patient);

        Assert.Equal(2, connects);
    }

    [Fact]
    public async Task A_malformed_connection_string_and_refused_credentials_end_a_wait()
    {
        await using var malformed = new ZabSessions(static token => ZabClient.ConnectAsync("host:port", null, token));
        await using var refused = new ZabSessions(static _ => throw new AuthFailedException());

        await Assert.ThrowsAsync<ArgumentException>(() => new ZabElection(malformed, "/e", "a").LeadAsync(Patient));
        await Assert.ThrowsAsync<AuthFailedException>(() => new ZabElection(refused, "/e", "a").LeadAsync(Patient));
        await using var one = new ZabPresence(malformed, "/p");
        await using var two = new ZabPresence(refused, "/p");
        await Assert.ThrowsAsync<ArgumentException>(() => one.WhenThereAsync(Patient));
        await Assert.ThrowsAsync<AuthFailedException>(() => two.WhenThereAsync(Patient));
        await Assert.ThrowsAsync<AuthFailedException>(() => two.SetDataAsync([1], Patient));
    }

    [Fact]
    public async Task Disposed_sessions_end_the_calls_and_the_states_of_a_presence()
    {
        var sessions = new ZabSessions(_ => Client(Via.Wire));
        await using var presence = new ZabPresence(sessions, "/p");
        await presence.WhenThereAsync(Patient);

        await sessions.DisposeAsync();

        Assert.IsType<ObjectDisposedException>((await presence.ReadStatesAsync(Patient).LastAsync()).Failure);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => presence.WhenThereAsync(Patient));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => presence.SetDataAsync([1], Patient));
    }

    [Theory]
    [InlineData("""{ "id": "a", "address": "http://a:80" }""")]
    [InlineData("""{ "address": "http://a:8080", "port": 8080, "sslPort": 8443 }""")]
    [InlineData("""{ "address": "http://a:80", "weight": null, "metadata": { "zone": null } }""")]
    [InlineData("""{ "Id": "a", "Address": "http://a:80", "metadata": null, /* by hand */ }""")]
    public async Task An_instance_written_by_hand_has_the_defaults(string json)
    {
        var zab = await Client(Via.Wire);
        await zab.CreatePathAsync("/s/orders");
        await zab.CreateAsync("/s/orders/a", Bytes(json));

        var instance = Assert.Single(await new ZabServiceRegistry(zab, "/s").GetInstancesAsync("orders", Patient));

        Assert.Equal(("a", "a", 1, true), (instance.Id, instance.Address.Host, instance.Weight, instance.Healthy));
        Assert.Empty(instance.Metadata);
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("""{ "id": "bad", "address": null, "healthy": true }""", true)]
    [InlineData("""{ "id": "bad", "address": "http://bad", "weight": "much" }""", true)]
    [InlineData("""{ "id": "bad", "address": "http://bad" }""", false)]
    [InlineData("""{ "name": "orders", "id": "bad", "address": "10.0.0.2", "port": 8080, "sslPort": null }""", true)]
    [InlineData("""{ "address": "fe80::1", "port": null, "sslPort": 8443 }""", true)]
    [InlineData("""{ "address": "http://bad", "port": 8080 }""", true)]
    [InlineData("""{ "address": "bad", "port": null, "sslPort": null }""", true)]
    public async Task A_bad_entry_is_logged_and_hides_no_other(string json, bool isReadable)
    {
        var zab = await LoggingClientAsync();
        var registry = new ZabServiceRegistry(zab, "/s");
        await registry.RegisterAsync("orders", new ServiceInstance("good", new Uri("http://good")));
        await zab.CreateAsync("/s/orders/bad", Bytes(json), acl: isReadable ? null : Unreadable);

        Assert.Equal("good", Assert.Single(await registry.GetInstancesAsync("orders", Patient)).Id);
        Assert.Equal("good", Assert.Single(await registry.WatchAsync("orders", Patient).FirstAsync()).Id);
        Assert.Contains("/s/orders/bad", Assert.Single(_log));
    }

    [Fact]
    public async Task A_registered_address_need_not_be_absolute()
    {
        var registry = new ZabServiceRegistry(await Client(Via.Wire), "/s");
        var address = new Uri("10.0.0.1:9092", UriKind.Relative);

        await using var registration = await registry.RegisterAsync("orders", new ServiceInstance("a", address));

        Assert.Equal(address, Assert.Single(await registry.GetInstancesAsync("orders", Patient)).Address);
    }

    [Fact]
    public async Task A_service_without_a_readable_instance_is_not_reported_as_empty()
    {
        var zab = await Client(Via.Wire);
        await zab.CreatePathAsync("/s/orders");
        await zab.CreateAsync("/s/orders/a", [], acl: Unreadable);
        var registry = new ZabServiceRegistry(zab, "/s");

        await Assert.ThrowsAsync<NoAuthException>(() => registry.GetInstancesAsync("orders", Patient));
        await Assert.ThrowsAsync<NoAuthException>(async () => await registry.WatchAsync("orders").FirstAsync(Patient));
    }

    [Fact]
    public void Discovery_skips_an_address_without_a_host()
    {
        ServiceInstance[] instances = [new("a", new Uri("a", UriKind.Relative)), new("b", new Uri("http://b"))];

        Assert.Equal("b", Assert.Single(new Targets(instances).Resolve(new Lookup("orders")).Addresses).Host);
    }

    [Fact]
    public async Task A_health_check_that_throws_is_logged()
    {
        var registry = new ZabServiceRegistry(await LoggingClientAsync(), "/s");

        await using var registration = await registry.RegisterAsync(
            "orders", new ServiceInstance("a", new Uri("http://a")), static _ => throw new IOException("No disk."));

        await LoggedAsync("health check", "No disk.");
    }

    [Fact]
    public async Task A_health_state_whose_write_had_an_unknown_outcome_is_corrected()
    {
        var (checks, writes) = (0, new ConcurrentQueue<string>());
        var health = new InstanceHealth(
            _ => Task.FromResult(++checks > 1), TimeSpan.FromMilliseconds(5), TimeProvider.System, _log.Enqueue);

        await using var registration = new ServiceRegistration(
            (data, _) =>
            {
                writes.Enqueue(Encoding.UTF8.GetString(data));
                return writes.Count == 1 ? throw new ConnectionLossException() : Task.CompletedTask;
            },
            new MemoryStream(), CancellationToken.None, new ServiceInstance("a", new Uri("http://a")), health);

        await Poll.UntilAsync(() => writes.Count == 2, Patience, intervalMs: 5);
        Assert.Contains("\"healthy\":true", writes.Last());
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private async Task<ZabClient> LoggingClientAsync()
    {
        var zab = await Client(Via.Wire);
        zab.Session.LogWarning = _log.Enqueue;
        return zab;
    }

    private Task LoggedAsync(params string[] words) =>
        Poll.UntilAsync(() => _log.Any(line => words.All(line.Contains)), Patience, intervalMs: 5);

    private sealed record Pool(int Size)
    {
        public int Size { get; } = Size >= 0 ? Size : throw new ArgumentOutOfRangeException(nameof(Size));
    }

    [JsonSerializable(typeof(Pool))]
    private sealed partial class PoolJson : JsonSerializerContext;
}
