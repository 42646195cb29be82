using System.Net;
using Akka.Actor;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class ServerSystemTests : IDisposable
{
    private readonly TestFolder _folder = new("system");

    [Fact]
    public async Task The_stores_stay_locked_while_the_actor_system_starts_and_a_failed_start_releases_them()
    {
        var file = Path.Combine(_folder, "zab.conf");
        await File.WriteAllTextAsync(file, $$"""
            akka.extensions = ["{{typeof(FolderProbe).FullName}}, {{typeof(FolderProbe).Assembly.GetName().Name}}"]
            {{new MemberList(FreePorts.One()).Hocon}}
            akka.zab.client-port { host = "127.0.0.1", port = 0 }
            """);
        ServerPlan read(params string[] sets) =>
            ServerPlan.Read(new ServerOptions(file, Path.Combine(_folder, "data"), sets, null, false));
        var (wrong, plan) = (read("akka.scheduler.implementation=No.Such.Type"), read());

        await Assert.ThrowsAnyAsync<Exception>(
            () => ServerSystem.StartAsync(wrong, ClusterPlan.Of(wrong), new KnownNodes()));
        Assert.True(DataFolder.HasJournal(plan.Settings.DataFolder));
        await (await ServerSystem.StartAsync(plan, ClusterPlan.Of(plan), new KnownNodes())).StopAsync();

        Assert.Contains("is in use by another server", FolderProbe.Refusal?.Message);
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
        using var timeout = new CancellationTokenSource(Hang.Limit);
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

    public void Dispose() => _folder.Dispose();
}

/// <summary>Tries to take the data folder while an actor system starts, before its member does.</summary>
public sealed class FolderProbe : ExtensionIdProvider<FolderProbe>, IExtension
{
    public static Exception? Refusal { get; private set; }

    public override FolderProbe CreateExtension(ExtendedActorSystem system)
    {
        var folder = system.Settings.Config.GetString("akka.zab.data-dir");
        Refusal = Record.Exception(() => DataFolder.Open(folder).Dispose());
        return this;
    }
}
