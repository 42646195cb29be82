using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.TestKit.Tests.Samples;

/// <summary>The manual's two deployments from Akka's singleton to the fenced one.</summary>
[Trait("Tier", "System")]
public sealed class SingletonMigrationTests : IAsyncLifetime
{
    private readonly Queue<IHost> _nodes = [];
    private readonly Instances _instances = new();
    private TestEnsemble _ensemble = null!;

    public async Task InitializeAsync() => _ensemble = await TestEnsemble.StartAsync();

    public async Task DisposeAsync()
    {
        await _ensemble.DisposeAsync();
        foreach (var node in _nodes) node.Dispose();
    }

    [Fact]
    public async Task No_two_instances_run_while_the_nodes_are_replaced()
    {
        await DeployAsync(Akkas);
        await DeployAsync(Forwarding);
        await DeployAsync(Fenced);

        Assert.Equal(1, _instances.Counts.Max());
    }

    [Fact]
    public async Task Without_the_first_deployment_two_run()
    {
        await AddAsync(Akkas);
        await AddAsync(Fenced);

        Assert.Equal(2, _instances.Counts.Max());
    }

    private static void Akkas(AkkaConfigurationBuilder akka) =>
        akka.WithSingleton<Billing>("billing", Props.Create<Billing>());

    private static void Forwarding(AkkaConfigurationBuilder akka)
    {
        akka.WithSingleton<Billing>("billing", (system, _, _) =>
        {
            var fenced = new Lazy<IActorRef>(() => ZabSingleton.Start(system, "billing", _ => Props.Create<Billing>()));
            return Props.Create(() => new Forwarder(fenced));
        });
    }

    private static void Fenced(AkkaConfigurationBuilder akka) =>
        akka.WithZabSingleton<Billing>("billing", _ => Props.Create<Billing>());

    /// <summary>Replaces two nodes in turn. Each new node starts before an old one stops.</summary>
    private async Task DeployAsync(Action<AkkaConfigurationBuilder> version)
    {
        for (var replaced = 0; replaced < 2; replaced++)
        {
            await AddAsync(version);
            if (_nodes.Count <= 2) continue;
            using var old = _nodes.Dequeue();
            await old.StopAsync();
            await AllAnswerAsync();
        }
    }

    private async Task AddAsync(Action<AkkaConfigurationBuilder> version)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_instances).UseTestEnsemble(_ensemble).AddZabClient();
        builder.Services.AddAkka("orders", akka => version(akka.WithRemoting("127.0.0.1", 0).WithZabSeedNodes()));
        var node = builder.Build();
        _nodes.Enqueue(node);
        await node.StartAsync();
        await AllAnswerAsync();
    }

    // A request can be lost while the singleton moves, so it is repeated.
    private async Task AllAnswerAsync()
    {
        await _ensemble.WaitForClusterAsync();
        foreach (var node in _nodes)
        {
            var billing = node.Services.GetRequiredService<IRequiredActor<Billing>>().ActorRef;
            await Poll.UntilAsync(
                async () => await Record.ExceptionAsync(() => billing.Ask("ping", TimeSpan.FromSeconds(1))) is null,
                Hang.Limit);
        }
    }

    private sealed class Forwarder : ReceiveActor
    {
        public Forwarder(Lazy<IActorRef> target) => ReceiveAny(target.Value.Forward);
    }

    private sealed class Billing : UntypedActor
    {
        private readonly Instances _instances = DependencyResolver.For(Context.System).Resolver.GetService<Instances>();

        protected override void PreStart() => _instances.OnStarted();

        protected override void PostStop() => _instances.OnStopped();

        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class Instances
    {
        private int _running;

        /// <summary>The number of running instances after each start.</summary>
        public ConcurrentQueue<int> Counts { get; } = [];

        public void OnStarted() => Counts.Enqueue(Interlocked.Increment(ref _running));

        public void OnStopped() => Interlocked.Decrement(ref _running);
    }
}
