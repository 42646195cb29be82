using Akka.Actor;
using Akka.Coordination;
using Akka.Discovery;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>An Akka.Hosting actor system with an embedded or an external ensemble.</summary>
public sealed class AkkaHostingTests(OneServer server) : IClassFixture<OneServer>, IDisposable
{
    // The path must need escaping in HOCON. Windows forbids quotes, but has backslashes.
    private readonly string _folder =
        Directory.CreateTempSubdirectory(OperatingSystem.IsWindows() ? "zab-" : "zab-\"quoted\"-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = OneServer.Builder();
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("orders", akka =>
        {
            akka.AddHocon(FixtureSettings.Member, HoconAddMode.Prepend);
            configure(akka);
        });
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    [Theory, InlineData(null), InlineData("fail")]
    public async Task The_replay_filter_of_the_SQL_journal_is_off_unless_the_application_sets_it(string? mode)
    {
        const string Key = "akka.persistence.journal.sql.replay-filter.mode";

        using var host = await StartAsync(akka => akka
            .AddHocon(mode is null ? "akka.loglevel = ERROR" : $"{Key} = {mode}", HoconAddMode.Prepend)
            .WithZabClient(server.Address));

        Assert.Equal(mode ?? "off", host.Services.GetRequiredService<ActorSystem>().Settings.Config.GetString(Key));
        await host.StopAsync();
    }

    [Fact]
    public async Task An_application_is_a_member_with_its_health_checks_and_a_lease()
    {
        using var host = await StartAsync(akka => akka
            .AddHocon("akka.zab-lease.path = /held", HoconAddMode.Prepend)
            .WithZabMember(member => member.DataFolder = $"{_folder}/zab"));
        var system = host.Services.GetRequiredService<ActorSystem>();
        await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, report.Entries["zab-member-live"].Status);
        Assert.Equal("Serving: Leading.", report.Entries["zab-member-ready"].Description);

        var lease = LeaseProvider.Get(system).GetLease("singleton", new ZabLeaseOption().ConfigPath, "node-1");
        Assert.True(await lease.Acquire());
        await using var zab = await ZabClient.ConnectAsync(system);
        Assert.Contains("singleton", (await zab.GetChildrenAsync("/held")).Names);
        await host.StopAsync();
    }

    [Fact]
    public async Task An_application_uses_external_servers_and_registers_for_discovery()
    {
        using var host = await StartAsync(akka => akka
            .AddHocon("akka.discovery.zab.register.address = \"http://10.0.0.1:80\"", HoconAddMode.Prepend)
            .WithZabClient($" {server.Address} ")
            .WithZabDiscovery(discovery =>
            {
                (discovery.Path, discovery.Service) = ("/listed", "orders");
                discovery.Ports["management"] = 8558;
            }));
        var system = host.Services.GetRequiredService<ActorSystem>();
        var discovery = Discovery.Discovery.Get(system).Default;
        using var timeout = new CancellationTokenSource(Hang.Limit);
        ServiceDiscovery.Resolved found;
        do found = await discovery.Lookup(new Lookup("orders", "management"), Hang.Limit);
        while (found.Addresses.Count == 0 && !timeout.IsCancellationRequested);
        Assert.Equal(("10.0.0.1", 8558), (found.Addresses.Single().Host, found.Addresses.Single().Port));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("", "\"\" names no server")]
    [InlineData("akka.tcp://zab@a:1,b:2181", "The servers must be either all actor system addresses or all HOST:PORT.")]
    public async Task Invalid_server_lists_are_refused(string servers, string reason)
    {
        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(akka => akka.WithZabClient(servers)));
        Assert.StartsWith(reason, refusal.Message);
    }
}
