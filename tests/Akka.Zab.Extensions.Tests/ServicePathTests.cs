using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>Different services on one path would take each other's work, so the host refuses them.</summary>
public sealed class ServicePathTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Different_services_on_one_path_fail_the_start(bool arePartitioned)
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(services => _ = arePartitioned
            ? services.AddPartitionedService<Billing>("/a", 3).AddPartitionedService<Mailing>("/a", 3, "second")
            : services.AddLeaderService<Billing>("/a").AddLeaderService<Mailing>("/a")));

        Assert.Matches("Billing and .*Mailing both use /a", failure.Message);
    }

    [Fact]
    public async Task Another_path_another_client_and_the_same_service_are_accepted() => Assert.Null(
        await Record.ExceptionAsync(static () => RunAsync(static services => services
            .AddLeaderService<Billing>("/a").AddLeaderService<Billing>("/a")
            .AddLeaderService<Mailing>("/b").AddLeaderService<Mailing>("/a", client: "other"))));

    private static async Task RunAsync(Action<IServiceCollection> add)
    {
        var (builder, servers) = (OneServer.Builder(), $"127.0.0.1:{FreePorts.One()}");
        builder.Services.AddZabClient(servers);
        builder.Services.AddKeyedZabClient("other", zab => zab.ConnectionString = servers);
        add(builder.Services);
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }

    private class Billing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class Mailing : Billing;
}
