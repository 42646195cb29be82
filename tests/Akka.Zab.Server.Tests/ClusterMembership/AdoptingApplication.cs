using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// Three nodes with a singleton and remembered entities, in sharding's default store. They are their own seed nodes
/// until a version adopts the servers. Every node keeps sending requests.
/// </summary>
internal sealed class AdoptingApplication : IAsyncDisposable
{
    /// <summary>The entity that gets one request in its life, and so runs only if it is remembered.</summary>
    private const string Remembered = "remembered";

    private const string Singleton = "singleton";
    private const int Shards = 4;

    private static readonly string[] Asked = [Singleton, .. Enumerable.Range(0, 8).Select(static n => $"entity-{n}")];

    private readonly TestFolder _folder = new("adoption");
    private readonly IReadOnlyList<int> _ports = FreePorts.Of(3);
    private readonly HostedApplication?[] _nodes = new HostedApplication?[3];
    private readonly ConcurrentDictionary<string, int> _running = [];
    private readonly ConcurrentDictionary<string, bool> _answered = [];
    private readonly ConcurrentBag<string> _runTwice = [];

    /// <summary>The application's own seed nodes.</summary>
    public string[] Seeds => [.. _ports.Take(2).Select(static port => $"akka.tcp://orders@127.0.0.1:{port}")];

    public async Task StartAsync(Version version)
    {
        for (var node = 0; node < _nodes.Length; node++)
        {
            _nodes[node] = await StartNodeAsync(node, version);
            await WorksAsync();
            if (node > 0) continue;
            // Only the first node creates the tables.
            var entities = ActorRegistry.For(_nodes[0]!.System).Get<AdoptingApplication>();
            await entities.Ask<string>(Remembered, Hang.Limit);
        }
    }

    /// <summary>Replaces one node at a time, and waits until the application works in between.</summary>
    public async Task DeployAsync(Version version)
    {
        for (var node = 0; node < _nodes.Length; node++)
        {
            var old = Interlocked.Exchange(ref _nodes[node], null)!;
            await CoordinatedShutdown.Get(old.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
            await old.DisposeAsync();
            _nodes[node] = await StartNodeAsync(node, version);
            await VerifyAsync();
        }
    }

    /// <summary>Waits until the application works, in a cluster with this many further members if given.</summary>
    public async Task VerifyAsync(int? servers = null)
    {
        if (servers is { } count) await Task.WhenAll(_nodes.Select(node => node!.HasNodesAsync(_nodes.Length + count)));
        await WorksAsync();
        await UntilAsync(() => _running.GetValueOrDefault(Remembered) == 1);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.OfType<HostedApplication>()) await node.DisposeAsync();
        _folder.Dispose();
    }

    private Task WorksAsync()
    {
        _answered.Clear();
        var ports = _ports.Where((_, node) => _nodes[node] is not null);
        return UntilAsync(() => ports.All(port => Asked.All(name => _answered.ContainsKey($"{port} {name}"))));
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        var holds = await Poll.HoldsAsync(
            () =>
            {
                Assert.Empty(_runTwice);
                Assert.All(_nodes, static node => Assert.False(node?.Node.IsTerminated ?? false, node?.Log));
                return Task.FromResult(condition());
            },
            Hang.Limit, intervalMs: 20);
        Assert.True(holds, string.Join("\n\n", _nodes.Select(static node => node?.Log)));
    }

    private Task<HostedApplication> StartNodeAsync(int node, Version version) => HostedApplication.StartAsync(
        akka =>
        {
            akka.AddHocon(StoreSettings(), HoconAddMode.Prepend)
                .AddHocon(version.Hocon, HoconAddMode.Prepend)
                .WithClustering(new ClusterOptions { SeedNodes = version.Servers is null ? Seeds : null });
            // Akka.NET alone can leave a restarted node deaf, so the versions without the call need its remedy too.
            if (version.Servers is { } servers) akka.WithZabSeedNodes(servers);
            else akka.WithActors(static (system, _) => CrossedConnections.Start(system));
            akka.WithSingleton<Worker>(Singleton, Props.Create(() => new Worker(this, Singleton)))
                .WithShardRegion<AdoptingApplication>(
                    "entities", id => Props.Create(() => new Worker(this, id)),
                    HashCodeMessageExtractor.Create(Shards, static message => message as string),
                    new ShardOptions { RememberEntities = true })
                .WithActors((system, actors) => system.ActorOf(Props.Create(() => new Caller(this, actors, node))));
        },
        _ports[node]);

    private Config StoreSettings()
    {
        var file = Path.Combine(_folder, "application.db").Escaped();
        var store = $"sql {{ provider-name = SQLite.MS, connection-string = \"Data Source={file};Pooling=False\" }}";
        var sql = System.Reflection.Assembly.Load("Akka.Persistence.Sql");
        return ConfigurationFactory.ParseString($$"""
            akka.persistence.journal { plugin = akka.persistence.journal.sql, {{store}} }
            akka.persistence.snapshot-store { plugin = akka.persistence.snapshot-store.sql, {{store}} }
            akka.cluster { leader-actions-interval = 200ms, singleton-proxy.singleton-identification-interval = 200ms }
            akka.cluster.singleton { hand-over-retry-interval = 500ms, lease-retry-interval = 500ms }
            akka.cluster.sharding.lease-retry-interval = 500ms
            """)
            .WithFallback(ConfigurationFactory.FromResource("Akka.Persistence.Sql.persistence.conf", sql))
            .WithFallback(ConfigurationFactory.FromResource("Akka.Persistence.Sql.snapshot.conf", sql));
    }

    /// <summary>A version of the application.</summary>
    /// <param name="Hocon">Its further settings.</param>
    /// <param name="Servers">The argument of <c>WithZabSeedNodes</c>; null without that call.</param>
    internal sealed record Version(string Hocon, string? Servers = null);

    private sealed class Worker(AdoptingApplication application, string name) : UntypedActor
    {
        protected override void PreStart()
        {
            if (application._running.AddOrUpdate(name, 1, static (_, count) => count + 1) > 1)
                application._runTwice.Add(name);
        }

        protected override void PostStop() => application._running.AddOrUpdate(name, 0, static (_, count) => count - 1);

        protected override void OnReceive(object message) => Sender.Tell(name);
    }

    private sealed class Caller(AdoptingApplication application, IActorRegistry actors, int node)
        : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer(this, 0, TimeSpan.FromMilliseconds(200));

        protected override void OnReceive(object message)
        {
            if (message is string name)
            {
                application._answered[$"{application._ports[node]} {name}"] = true;
                return;
            }
            actors.Get<Worker>().Tell(Singleton);
            foreach (var entity in Asked[1..]) actors.Get<AdoptingApplication>().Tell(entity);
        }
    }
}
