using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>An Akka.Hosting application called orders. It ends like a crash, without leaving its cluster.</summary>
internal sealed class HostedApplication(IHost host, ConcurrentQueue<string> log) : IAsyncDisposable
{
    /// <summary>
    /// Settings after <c>WithZabSeedNodes</c> that give a node the role of plain HOCON. Its cluster then runs Akka's
    /// resolver.
    /// </summary>
    public const string WithoutEvictions = "akka.cluster.roles = [zab-app]";

    public ActorSystem System { get; } = host.Services.GetRequiredService<ActorSystem>();

    public IServiceProvider Services => host.Services;

    public Cluster.Cluster Node => Cluster.Cluster.Get(System);

    /// <summary>
    /// The actor that processes gossip, and the resolver's parent. Suspend it directly, because later gossip can
    /// overtake the suspension of an ancestor.
    /// </summary>
    public IInternalActorRef ClusterDaemon => SystemActor("cluster", "core", "daemon");

    public string Log => string.Join('\n', log);

    public static async Task<HostedApplication> StartAsync(
        Action<AkkaConfigurationBuilder> configure, int port = 0, Action<IServiceCollection>? services = null)
    {
        var log = new ConcurrentQueue<string>();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHealthChecks();
        services?.Invoke(builder.Services);
        builder.Services.AddAkka("orders", akka => configure(akka
            .AddHocon(
                $$"""
                {{FixtureSettings.ClusterNode}}
                akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [], coordinated-shutdown.run-by-actor-system-terminate = off }
                akka.cluster { gossip-interval = 200ms, sharding.retry-interval = 200ms }
                """,
                HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", port)
            .WithActors(
                (system, _) => system.EventStream.Subscribe(
                    system.ActorOf(Props.Create(() => new Recorder(log))), typeof(LogEvent)))));
        var application = builder.Build();
        await application.StartAsync();
        return new HostedApplication(application, log);
    }

    public static Task UntilAsync(Func<bool> condition) => Poll.UntilAsync(condition, Hang.Limit, intervalMs: 20);

    public Task LogsAsync(string text) => ExpectAsync(() => CountLines(text) > 0, $"\"{text}\" in the log");

    public async Task<HealthReportEntry> CheckHealthAsync(string name) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[name];

    public int CountLines(string text) => log.Count(line => line.Contains(text, StringComparison.Ordinal));

    public IInternalActorRef SystemActor(params string[] path) =>
        (IInternalActorRef)((ExtendedActorSystem)System).SystemGuardian.GetChild(path);

    /// <summary>Waits until the cluster has this many nodes, all of them up.</summary>
    public Task HasNodesAsync(int count) => ExpectAsync(
        () => Node.State.Members is var members && members.Count == count
            && members.All(member => member.Status == Cluster.MemberStatus.Up),
        $"{count} members that are up");

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        host.Dispose();
    }

    /// <summary>Waits for a condition. The node prints no log, so a timeout reports it.</summary>
    private async Task ExpectAsync(Func<bool> condition, string expected)
    {
        var node = Node;
        if (await Poll.HoldsAsync(() => Task.FromResult(condition()), Hang.Limit, intervalMs: 20)) return;
        throw new TimeoutException(
            $"Expected {expected} within {Hang.Limit}. "
            + $"{node.SelfAddress} {(node.IsTerminated ? "has stopped" : "runs")}, "
            + $"and has the members {string.Join(", ", node.State.Members)}. Its log:\n{Log}");
    }

    private sealed class Recorder(ConcurrentQueue<string> log) : UntypedActor
    {
        protected override void OnReceive(object message) => log.Enqueue($"{((LogEvent)message).Message}");
    }
}
