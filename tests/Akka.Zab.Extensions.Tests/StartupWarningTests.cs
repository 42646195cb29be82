using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions.Tests;

/// <summary>Registrations that work differently than they look. The host starts, and warns once.</summary>
public sealed class StartupWarningTests
{
    [Theory]
    [InlineData("/a", "", 1)]
    [InlineData("/b", "", 0)]
    [InlineData("/a", "other", 0)]
    public async Task Leader_services_on_one_path(string path, string client, int expected) => Assert.Equal(
        expected,
        await CountAsync("leader services use /a", services =>
            services.AddLeaderService<Plain>("/a").AddLeaderService<Phased>(path, client: client)));

    [Fact]
    public async Task Services_with_lifecycle_methods() => Assert.Equal(
        2,
        await CountAsync(nameof(IHostedLifecycleService), static services => services
            .AddLeaderService<Phased>("/a").AddPartitionedService<Phased>("/b", 3)
            .AddLeaderService<Plain>("/c").AddPartitionedService<Plain>("/d", 3)));

    [Theory]
    [InlineData("0 0 9 ? * 2-6", 1)]
    [InlineData("0 0 9 ? * 6L ", 1)]
    [InlineData("0 9 ? * MON,4", 1)]
    [InlineData("0 0 9 ? * 6#3", 1)]
    [InlineData("0 0 9 ? * FRI#3", 0)]
    [InlineData("0 0 9 ? * */2", 0)]
    [InlineData("0 0 9 1 * ?", 0)]
    [InlineData("0 0 9 * * 2-6", 0)]
    [InlineData("@daily", 0)]
    public async Task Numbered_weekdays_from_Quartz(string schedule, int expected) => Assert.Equal(
        expected, await CountAsync("Quartz", services => services.AddScheduledService<Plain>("/job", schedule)));

    private static async Task<int> CountAsync(string text, Action<IServiceCollection> add)
    {
        var (builder, log, servers) = (OneServer.Builder(), new LogOfAll(), $"127.0.0.1:{FreePorts.One()}");
        builder.Logging.AddProvider(log).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddZabClient(servers);
        builder.Services.AddKeyedZabClient("other", zab => zab.ConnectionString = servers);
        add(builder.Services);
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
        return log.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));
    }

    private class Plain : BackgroundService, IScheduledService
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) => Task.CompletedTask;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class Phased : Plain, IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
