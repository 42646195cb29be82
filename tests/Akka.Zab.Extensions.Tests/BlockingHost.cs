using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The program <c>block SERVER</c>: prints how blocking partitions change the thread pool's minimum.</summary>
internal static class BlockingHost
{
    private const int Count = 48;
    private static int _blocked;

    public static async Task RunAsync(string server)
    {
        var before = MinThreads();
        var builder = OneServer.Builder();
        builder.Services.AddZabClient(server).WithDefaultAcl();
        builder.Services.AddPartitionedService<Consumer>("/work", Count);
        using var host = builder.Build();
        await host.StartAsync();
        await OneServer.UntilAsync(() => _blocked == Count && MinThreads() <= before + Count);
        var added = MinThreads() - before;
        await host.StopAsync();
        await OneServer.UntilAsync(() => MinThreads() <= before);
        Console.WriteLine($"{added} added, {MinThreads() - before} left");
    }

    private static int MinThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out _);
        return workers;
    }

    private sealed class Consumer(IPartition partition) : BackgroundService
    {
        public override async Task StartAsync(CancellationToken cancellationToken)
        {
            if (partition.Number % 2 == 0) await Task.Yield();
            await base.StartAsync(cancellationToken);
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Interlocked.Increment(ref _blocked);
            return Task.FromResult(stoppingToken.WaitHandle.WaitOne());
        }
    }
}
