using System.Threading.Channels;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.TestKit.Tests;

/// <summary>The faults of hosts need no actor system.</summary>
public sealed class LeaderServiceFaultTests
{
    private readonly Channel<string> _events = Channel.CreateUnbounded<string>();

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_leader_service_stops_before_its_successor_starts(bool crashes)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        using var first = await StartAsync(ensemble, "first");
        Assert.Equal("first starts", await NextAsync());
        using var second = await StartAsync(ensemble, "second");

        await (crashes ? ensemble.CrashAsync(first.Services) : ensemble.IsolateAsync(first.Services));

        Assert.Equal("first has stopped", await NextAsync());
        Assert.Equal("second starts", await NextAsync());
        ensemble.Heal();
        await second.StopAsync();
        Assert.Equal("second has stopped", await NextAsync());
        if (!crashes) Assert.Equal("first starts", await NextAsync());
        await first.StopAsync();
    }

    private Task<string> NextAsync() => _events.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);

    private async Task<IHost> StartAsync(TestEnsemble ensemble, string name)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddZabClient(static zab => zab.SessionTimeout = TimeSpan.FromMinutes(30));
        builder.Services.AddScoped(_ => new Job(name, _events.Writer)).AddLeaderService<Job>("/job");
        builder.Services.UseTestEnsemble(ensemble);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Job(string name, ChannelWriter<string> events) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            events.TryWrite($"{name} starts");
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            events.TryWrite($"{name} has stopped");
        }
    }
}
