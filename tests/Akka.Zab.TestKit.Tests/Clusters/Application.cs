using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>Hosts with a fenced singleton, Akka's singleton and shards, and none but the default timers.</summary>
internal sealed class Application(TestEnsemble ensemble) : IAsyncDisposable
{
    public const string Fenced = "fenced", Leased = "leased";

    /// <summary>One entity for each shard.</summary>
    public static readonly string[] Entities = [.. Enumerable.Range(0, 6).Select(static id => $"{id}")];

    public static readonly string[] Names = [Fenced, Leased, .. Entities];

    private readonly List<IHost> _hosts = [];

    public Instances Instances { get; } = new();

    /// <summary>The number of jobs that always wait for each singleton.</summary>
    public int Backlog { get; init; }

    /// <summary>True to list the seed nodes, which gives the actor system sessions of its own.</summary>
    public bool NamesServers { get; init; }

    public ShardOptions Shards { get; init; } = new() { StateStoreMode = StateStoreMode.DData };

    public Action<AkkaConfigurationBuilder>? Configure { get; init; }

    public Action<IServiceCollection>? AddServices { get; init; }

    public IServiceProvider this[int host] => _hosts[host].Services;

    public ActorSystem SystemOf(int host) => this[host].GetRequiredService<ActorSystem>();

    /// <summary>Starts three hosts. The first runs both singletons, and at least one entity.</summary>
    public async Task StartThreeAsync()
    {
        await StartAsync();
        foreach (var name in (string[])[Fenced, Leased, Entities[0]]) await AskAsync(0, name);
        await StartAsync();
        await StartAsync();
        await ensemble.WaitForClusterAsync();
        await AskAllAsync(1);
    }

    public async Task StartAsync()
    {
        var number = _hosts.Count;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        builder.Services.AddAkka("orders", akka =>
        {
            akka.AddHocon("akka { loglevel = OFF, logger-startup-timeout = 5m }", HoconAddMode.Prepend)
                .WithRemoting("127.0.0.1", 0);
            (NamesServers ? akka.WithZabSeedNodes("127.0.0.1:1") : akka.WithZabSeedNodes())
                .WithZabSingleton<FencedKey>(Fenced, term => PropsOf(Fenced, number, term.FencingToken, Backlog))
                .WithSingleton<LeasedKey>(Leased, PropsOf(Leased, number, null, Backlog))
                .WithShardRegion<Worker>("entities", id => PropsOf(id, number, null, 0), new ShardPerEntity(), Shards);
            Configure?.Invoke(akka);
        });
        AddServices?.Invoke(builder.Services);
        builder.Services.UseTestEnsemble(ensemble);
        _hosts.Add(builder.Build());
        await _hosts[number].StartAsync();
    }

    /// <summary>Returns a host's proxy or region for a singleton or entity.</summary>
    public IActorRef Find(int host, string name)
    {
        var actors = ActorRegistry.For(SystemOf(host));
        return name switch
        {
            Fenced => actors.Get<FencedKey>(),
            Leased => actors.Get<LeasedKey>(),
            _ => actors.Get<Worker>(),
        };
    }

    /// <summary>Returns the host of a singleton or entity. It asks again, because a move can lose a message.</summary>
    public Task<int> AskAsync(int from, string name) => Poll.ForAsync(
        async () =>
        {
            try
            {
                return await Find(from, name).Ask<int>(name, TimeSpan.FromMilliseconds(500));
            }
            catch (AskTimeoutException)
            {
                return -1;
            }
        },
        static host => host >= 0, Hang.Limit);

    public Task<int[]> AskAllAsync(int from) => Task.WhenAll(Names.Select(name => AskAsync(from, name)));

    public Task StopAsync(int host) => _hosts[host].StopAsync();

    public async ValueTask DisposeAsync()
    {
        // Akka's singleton waits 10 s for a successor that leaves at the same time.
        foreach (var host in Enumerable.Reverse(_hosts))
        {
            await host.StopAsync();
            host.Dispose();
        }
    }

    private Props PropsOf(string name, int host, long? token, int backlog) =>
        Props.Create(() => new Worker(Instances, name, host, token, backlog));

    private sealed record FencedKey;

    private sealed record LeasedKey;

    private sealed class ShardPerEntity() : HashCodeMessageExtractor(Entities.Length)
    {
        public override string? EntityId(object message) => message as string;

        public override string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
