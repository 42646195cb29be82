using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The lifetime that leader, partitioned and scheduled services share.</summary>
[Collection(DenyOpenCollection.Name)]
public sealed class WorkLifetimeTests(DenyOpenServer server)
{
    private readonly TaskCompletionSource _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FakeTimeProvider _time = new();
    private readonly LogOfAll _log = new();
    private readonly string _path = $"/{Guid.NewGuid():N}";
    private Func<Task> _startBus = static () => Task.CompletedTask;
    private Func<CancellationToken, Task>? _work;
    private volatile bool _isBusUp;

    public static TheoryData<string> Kinds => ["leader", "partition", "job"];

    [Theory, MemberData(nameof(Kinds))]
    public async Task Work_runs_while_later_services_are_up_and_its_last_failure_is_reported(string kind)
    {
        using var metrics = Listen(out var sums);
        using var host = await BuildAsync(kind);
        _startBus = async () =>
        {
            var zab = await ClientOf(host);
            for (var i = 0; i < 20; i++) Assert.Null(await zab.ExistsAsync(_path));
        };
        _work = async stop =>
        {
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (await ClientOf(host)).SyncAsync(CancellationToken.None);
            throw new IOException($"No checkpoint; bus up: {_isBusUp}");
        };
        await StartAsync(host);
        Assert.Equal(1, sums["zab.client.work.active"]);

        await host.StopAsync();

        Assert.Contains(_log.Lines, static line => line.Contains("No checkpoint; bus up: True"));
        Assert.Equal((0, 1), (sums["zab.client.work.active"], sums["failed"]));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_host_that_may_not_join_is_degraded(string kind)
    {
        using var host = await BuildAsync(kind);
        _startBus = async () => await (await ClientOf(host)).CreateAsync(_path, [], acl: Acl.ReadOnly);

        await host.StartAsync();

        await UntilAsync(host, HealthStatus.Degraded);
        await host.StopAsync();
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_start_that_waits_for_the_work_completes(string kind)
    {
        using var host = await BuildAsync(kind, WorkTimeouts.Default with { Startup = TimeSpan.FromMilliseconds(1) });
        _startBus = () => _began.Task;
        _end.SetResult();
        await StartAsync(host);
        Assert.Contains(_log.Lines, static line => line.Contains("The host has not started"));
        await host.StopAsync();
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Work_that_outlasts_its_host_is_reported_and_keeps_the_session(string kind)
    {
        using var host = await BuildAsync(kind, WorkTimeouts.Default with { Stop = TimeSpan.Zero });
        await StartAsync(host);
        var zab = await ClientOf(host);
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await UntilAsync(host, HealthStatus.Degraded);

        await host.StopAsync(TimeSpan.Zero);
        host.Dispose();

        Assert.Equal(ConnectionState.Connected, zab.State);
        if (kind == "job") await UntilAsync(zab, RunState.Interrupted);
        _end.SetResult();
        await OneServer.UntilAsync(() => zab.State == ConnectionState.Closed);
    }

    [Fact]
    public async Task A_run_that_the_shutdown_breaks_before_its_cancellation_is_repeated()
    {
        using var host = await BuildAsync("job");
        await StartAsync(host);
        var zab = await ClientOf(host);
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        using var resume = new ManualResetEventSlim();
        lifetime.ApplicationStopping.Register(() =>
        {
            _end.SetException(new IOException("The bus has stopped."));
            resume.Wait(Hang.Limit);
        });
        var stopping = Task.Run(lifetime.StopApplication);
        await UntilAsync(zab, RunState.Interrupted);
        resume.Set();
        await stopping;
        await host.StopAsync();
        Assert.Contains(_log.Lines, static line => line.Contains("will be repeated") && line.Contains("bus has"));
    }

    [Fact]
    public async Task A_run_that_blocks_the_next_is_reported_until_it_ends()
    {
        using var metrics = Listen(out var sums);
        using var host = await BuildAsync("job");
        await StartAsync(host);
        await UntilAsync(host, HealthStatus.Healthy);

        _time.Advance(TimeSpan.FromHours(1));
        await UntilAsync(host, HealthStatus.Degraded);
        Assert.Equal(1, sums["zab.client.work.overdue"]);
        Assert.Contains(_log.Lines, static line => line.Contains("the next is due"));

        _end.SetResult();
        await OneServer.UntilAsync(() => sums["succeeded"] == 2);
        await UntilAsync(host, HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_failed_run_is_retried_after_a_pause_and_degrades_the_host_until_then()
    {
        using var host = await BuildAsync("job");
        _work = _ => throw new IOException("The shard is away.");
        await StartAsync(host);
        var zab = await ClientOf(host);
        await UntilAsync(zab, RunState.Failed);
        await UntilAsync(host, HealthStatus.Degraded);

        _work = null;
        _end.SetResult();
        _time.Advance(TimeSpan.FromSeconds(5));

        await UntilAsync(zab, RunState.Succeeded);
        await UntilAsync(host, HealthStatus.Healthy);
        Assert.Equal(2, JobRecord.Parse((await zab.GetDataAsync($"{_path}/last-run")).Data)!.Last!.Attempt);
        await host.StopAsync();
    }

    [Fact]
    public async Task Without_retries_a_failure_is_final_and_the_health_check_names_it()
    {
        using var host = await BuildAsync("job without retries");
        _end.SetException(new IOException("The shard is away."));
        await StartAsync(host);

        var health = host.Services.GetRequiredService<HealthCheckService>();
        await OneServer.UntilAsync(async () => (await health.CheckHealthAsync()).Entries.Values.Any(
            static entry => entry.Status == HealthStatus.Healthy && entry.Description!.Contains("was the last")));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(typeof(IOException))]
    [InlineData(typeof(TaskCanceledException))]
    public async Task A_failed_leader_service_fails_the_host(Type failure)
    {
        using var host = await BuildAsync("leader");
        await StartAsync(host);
        _end.SetException((Exception)Activator.CreateInstance(failure)!);
        await Assert.ThrowsAsync(failure, () => host.WaitForShutdownAsync().WaitAsync(Hang.Limit));
    }

    [Fact, Trait("Tier", "System")]
    public async Task Blocking_partitions_take_no_threads_from_the_pool()
    {
        // The runtime configuration of the tests fixes the pool's minimum; 0 restores .NET's default.
        using var process = Command.For(typeof(BlockingHost).Assembly, "block", await server.RootAsync())
            .With("DOTNET_ThreadPool_ForceMinWorkerThreads", "0").Start();
        try
        {
            var added = await process.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit);
            Assert.Equal("48 added, 0 left", added);
        }
        finally
        {
            process.Kill();
        }
    }

    private static ValueTask<ZabClient> ClientOf(IHost host) =>
        host.Services.GetRequiredService<IZabClientProvider>().GetAsync();

    private static Task UntilAsync(IHost host, HealthStatus status) => OneServer.UntilAsync(async () =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == status);

    private Task UntilAsync(ZabClient zab, RunState state) => OneServer.UntilAsync(async () =>
        JobRecord.Parse((await zab.GetDataAsync($"{_path}/last-run")).Data)!.Last!.State == state);

    private Task StartAsync(IHost host) => Task.WhenAll(host.StartAsync(), _began.Task).WaitAsync(Hang.Limit);

    private async Task<IHost> BuildAsync(string kind, WorkTimeouts? timeouts = null)
    {
        var builder = OneServer.Builder();
        builder.Logging.AddProvider(_log);
        var services = builder.Services.AddSingleton(this).AddSingleton<TimeProvider>(_time);
        if (timeouts is not null) services.AddSingleton(timeouts);
        services.AddZabClient(await server.RootAsync()).WithDefaultAcl();
        services.AddHealthChecks().AddZab();
        if (kind == "leader") services.AddLeaderService<Work>(_path);
        if (kind == "partition") services.AddPartitionedService<Work>(_path, 1);
        if (kind == "job") services.AddScheduledService<Work>(_path, "@hourly");
        if (kind == "job without retries") services.AddScheduledService<Work>(_path, "@hourly", retry: false);
        services.AddHostedService<Bus>();
        return builder.Build();
    }

    /// <summary>Sums this test's measurements by outcome, or else by instrument.</summary>
    private MeterListener Listen(out ConcurrentDictionary<string, long> sums)
    {
        var all = sums = [];
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, self) =>
            {
                if (instrument.Name.Contains("zab.client.work.")) self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, pairs, _) =>
        {
            var tags = pairs.ToArray().ToDictionary();
            var key = tags.GetValueOrDefault("zab.work.outcome") as string ?? instrument.Name;
            if (Equals(tags["zab.path"], _path)) all.AddOrUpdate(key, value, (_, sum) => sum + value);
        });
        listener.Start();
        return listener;
    }

    private sealed class Work(WorkLifetimeTests test) : BackgroundService, IScheduledService
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) => ExecuteAsync(cancellationToken);

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            test._began.TrySetResult();
            return test._work?.Invoke(stoppingToken) ?? test._end.Task;
        }
    }

    private sealed class Bus(WorkLifetimeTests test) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            test._time.Advance(TimeSpan.FromHours(1));
            await test._startBus();
            test._isBusUp = true;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.FromResult(test._isBusUp = false);
    }
}
