using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>Leader and partitioned services get every call of <see cref="IHostedLifecycleService"/>.</summary>
[Collection(DenyOpenCollection.Name)]
public sealed class LifecycleServiceTests(DenyOpenServer server)
{
    private static readonly string[] Term = ["Starting", "Start", "Started", "Stopping", "Stop", "Stopped"];

    private readonly ConcurrentQueue<string> _calls = [];
    private string? _failingCall;

    [Theory, InlineData(false, null), InlineData(true, null), InlineData(false, "Stopping")]
    public async Task Each_term_gets_all_calls_in_order(bool isPartitioned, string? failingCall)
    {
        _failingCall = failingCall;
        var builder = OneServer.Builder();
        builder.Services.AddSingleton(this).AddZabClient(await server.RootAsync()).WithDefaultAcl();
        if (isPartitioned) builder.Services.AddPartitionedService<Phased>("/work", 1, gracePeriod: TimeSpan.Zero);
        else builder.Services.AddLeaderService<Phased>("/leader");
        using var host = builder.Build();
        await host.StartAsync();
        await StartsAsync(terms: 1);

        await server.ExpireAsync(await host.Services.GetRequiredService<IZabClientProvider>().GetAsync());
        await StartsAsync(terms: 2);
        await host.StopAsync();

        Assert.Equal([.. Term, .. Term], _calls);
    }

    private Task StartsAsync(int terms) =>
        OneServer.UntilAsync(() => _calls.Count(static call => call == "Start") == terms);

    private sealed class Phased(LifecycleServiceTests test) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => RecordAsync("Starting");

        public Task StartAsync(CancellationToken cancellationToken) => RecordAsync("Start");

        public Task StartedAsync(CancellationToken cancellationToken) => RecordAsync("Started");

        public Task StoppingAsync(CancellationToken cancellationToken) => RecordAsync("Stopping");

        public Task StopAsync(CancellationToken cancellationToken) => RecordAsync("Stop");

        public Task StoppedAsync(CancellationToken cancellationToken) => RecordAsync("Stopped");

        private Task RecordAsync(string call)
        {
            test._calls.Enqueue(call);
            return call == test._failingCall ? Task.FromException(new IOException(call)) : Task.CompletedTask;
        }
    }
}
