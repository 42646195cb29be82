using Akka.Zab.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The health check of a client that has a chroot.</summary>
[Collection(OneServerCollection.Name)]
public class ChrootHealthTests(OneServer server)
{
    [Fact]
    public async Task The_check_is_unhealthy_while_the_chroot_does_not_exist()
    {
        var root = await server.RootAsync();
        await using var zab = await ZabClient.ConnectAsync(root);
        var builder = OneServer.Builder();
        builder.Services.AddZabClient(options => (options.ConnectionString, options.StartTimeout) = ($"{root}/app", OneServer.Patience));
        builder.Services.AddHealthChecks().AddZab();
        using var host = builder.Build();
        await host.StartAsync();
        async Task<HealthReportEntry> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["zab"];

        var missing = await CheckAsync();
        Assert.Equal(HealthStatus.Unhealthy, missing.Status);
        Assert.Contains("/app does not exist", missing.Description, StringComparison.Ordinal);
        await zab.CreateAsync("/app", []);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);
        await zab.DeleteAsync("/app");
        await OneServer.UntilAsync(async () => (await CheckAsync()).Status == HealthStatus.Unhealthy);
        await host.StopAsync();
    }
}
