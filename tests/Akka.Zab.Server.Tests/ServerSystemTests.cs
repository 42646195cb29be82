using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Journal;
using Akka.Zab.Server.Host.ClusterMembership;
using Akka.Zab.Server.Tests.Admin;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class ServerSystemTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("zab-system-").FullName;

    /// <summary>The database was up during the server's check, and is down when the actor system needs it.</summary>
    [Fact]
    public async Task A_start_that_fails_without_its_database_releases_the_ports_for_the_retry()
    {
        // A bound port that does not listen.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var file = Path.Combine(_folder, "zab.conf");
        await File.WriteAllTextAsync(file, $$"""
            akka.extensions = ["{{typeof(SlowToEnd).FullName}}, {{typeof(SlowToEnd).Assembly.GetName().Name}}"]
            akka.zab {
              members = [{ id = 1, address = "akka.tcp://zab@127.0.0.1:{{FreePorts.One()}}" }]
              client-port { host = "127.0.0.1", port = 0 }
              journal {
                provider-name = "PostgreSQL.15"
                connection-string = "Host=127.0.0.1;Port={{((IPEndPoint)closed.LocalEndPoint!).Port}};Username=nobody"
              }
            }
            """);
        var plan = ServerPlan.Read(new ServerOptions(file, Path.Combine(_folder, "data"), [], null, false));

        for (var attempt = 1; attempt <= 2; attempt++)
        {
            var failure = await Assert.ThrowsAsync<ConfigurationException>(
                () => ServerSystem.StartAsync(plan, ClusterPlan.Of(plan), new KnownNodes()));
            Assert.True(DatabaseLoss.IsTransient(failure));
        }
    }

    [Fact]
    public async Task The_HTTP_port_stays_open_between_two_actor_systems_and_then_serves_the_second()
    {
        var file = Path.Combine(_folder, "zab.conf");
        // The id keeps this server's metrics apart from those of other tests.
        await File.WriteAllTextAsync(file, """
            akka.zab { server-id = 251, client-port { host = "127.0.0.1", port = 0 } }
            akka.zab.admin { host = "127.0.0.1", port = 0 }
            """);
        var plan = ServerPlan.Read(new ServerOptions(file, Path.Combine(_folder, "data"), [], null, false));
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var port = new HttpPort(plan.Settings);
        using var http = new HttpClient();
        string[] paths = ["/health/live", "/commands/ruok", "/metrics", "/health/ready", "/znodes/", "/"];

        for (var run = 1; run <= 2; run++)
        {
            var server = await ServerSystem.StartAsync(plan, ClusterPlan.Of(plan), new KnownNodes(), http: port);
            try
            {
                http.BaseAddress ??= new Uri(server.Addresses.Http);
                await server.WhenServingAsync(timeout.Token);
                Assert.Equal("200 200 200 200 200 200", await statusesAsync());
                Assert.Single((await http.GetStringAsync("/metrics")).Split('\n'), "# TYPE znode_count gauge");
            }
            finally
            {
                await server.StopAsync(restarts: true);
            }
            Assert.Equal("200 200 200 503 503 503", await statusesAsync());
        }

        async Task<string> statusesAsync() => string.Join(' ', await Task.WhenAll(paths.Select(async path =>
        {
            using var response = await http.GetAsync(path);
            return (int)response.StatusCode;
        })));
    }

    [Fact]
    public async Task A_server_whose_actor_system_was_terminated_is_live_but_not_ready()
    {
        await using var server = await AdminServer.StartAsync();

        await server.Pages.System.Terminate();

        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/health/live")).Status);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await server.AskAsync("/health/ready")).Status);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}

/// <summary>Delays an actor system's termination, as a busy machine does.</summary>
public sealed class SlowToEnd : ExtensionIdProvider<SlowToEnd>, IExtension
{
    public override SlowToEnd CreateExtension(ExtendedActorSystem system)
    {
        CoordinatedShutdown.Get(system).AddTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind, "take some time", async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(4.5));
                return Done.Instance;
            });
        return this;
    }
}
