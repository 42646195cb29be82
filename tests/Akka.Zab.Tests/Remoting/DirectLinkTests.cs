using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Links between members on our transport, which skip Akka.Remote's actors.</summary>
[Trait("Tier", "System")]
public sealed class DirectLinkTests
{
    private const string Sockets = $"""
        {MemberAdapter.Settings}
        akka.remote.dot-netty.tcp.transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
        """;

    // On both sides of the sizes at which a batch is kept apart, needs a large buffer, and is split into parts.
    private static readonly int[] Sizes = [0, 100, 4_000, 4_096, 16_384, 40_000, 125_000, 130_000, 1_000_000];

    [Theory]
    [InlineData("4MiB")]
    [InlineData("32000b")]
    public async Task Writes_of_every_size_commit_while_the_actors_of_Akka_Remote_are_suspended(string frame)
    {
        using var ensemble = new LocalEnsemble("tick-time = 2s") { Frame = frame, SystemSettings = _ => Sockets };
        await ensemble.StartAllAsync();

        await WriteWithoutRelayAsync(ensemble);
    }

    [Fact]
    public async Task A_restarted_follower_with_a_secret_and_TLS_gets_a_direct_link_again()
    {
        using var authority = new Authority();
        var certificate = authority.File(authority.Sign("CN=server"));
        using var ensemble = new LocalEnsemble("tick-time = 2s, secret = a-secret-of-more-than-32-characters")
        {
            SystemSettings = _ => Sockets,
            Tls = true,
            Transport = $$"""
                enable-ssl = on
                ssl.authorities = "{{authority.PemFile().Escaped()}}"
                ssl.certificate { {{Authority.Settings(certificate)}} }
                """,
        };
        await ensemble.StartAllAsync();
        var follower = (await ensemble.LeaderAsync() % 3) + 1;

        await ensemble.StopAsync(follower);
        ensemble.Start(follower);
        await ensemble.AllServeAsync(1, 2, 3);

        await WriteWithoutRelayAsync(ensemble);
    }

    [Theory]
    [InlineData("4MiB")]
    [InlineData("32000b")]
    public async Task Akka_Remote_reads_the_frames_of_a_direct_link_as_leader_and_as_follower(string frame)
    {
        // Whoever leads has a follower on the other transport. In one of the two ensembles, that is DotNetty.
        foreach (var parity in new[] { 0, 1 })
        {
            using var ensemble = new LocalEnsemble("tick-time = 2s")
            {
                Frame = frame,
                SystemSettings = id => id % 2 == parity ? Sockets : MemberAdapter.Settings,
            };
            await ensemble.StartAllAsync();

            await WriteAsync(ensemble);
        }
    }

    [Fact]
    public async Task A_route_reports_the_end_of_its_connection_once_although_another_has_replaced_it()
    {
        using var ensemble = new LocalEnsemble("tick-time = 2s") { SystemSettings = _ => Sockets };
        await ensemble.StartAllAsync();
        var leader = await ensemble.LeaderAsync();
        var (own, other) = (ensemble.Servers[(leader % 3) + 1], (ExtendedActorSystem)ensemble.Servers[leader]);
        var guard = GuardedTransport.GuardOf(own)!;
        var target = guard.Provider.ResolveActorRef($"{other.Provider.DefaultAddress}/user/zab/peer");
        var self = new Recorder(guard.Provider);
        IActorRef Open() => DirectRoute.Open(guard, target, self);
        var route = Assert.IsType<DirectRoute>(Open());
        var heartbeat = new HeartbeatReply(Link: 1, 0, 0);
        route.Tell(heartbeat, self);
        Assert.Empty(self.Received);
        var first = Connections();

        Assert.True(SocketTransport.Of(own)!.Reset([target.Path.Address]));
        await Poll.UntilAsync(() => !first.Any(open => open.IsOpen) && Open() is DirectRoute, Hang.Limit);
        route.Tell(heartbeat, self);
        route.Tell(heartbeat, self);

        Assert.Same(route, Assert.IsType<RouteEnded>(Assert.Single(self.Received)).Route);
        await ensemble.AllServeAsync(1, 2, 3);

        GuardedConnection[] Connections()
        {
            lock (guard.Lock) return guard.With(target.Path.Address);
        }
    }

    private static async Task WriteWithoutRelayAsync(LocalEnsemble ensemble)
    {
        IInternalActorRef[] relays =
        [
            .. from system in ensemble.Servers.Values
            from name in new[] { "endpointManager", "transports" }
            from actor in Descendants(((ExtendedActorSystem)system).SystemGuardian.GetChild([name]))
            select actor,
        ];
        // A parent passes the suspension on, but only after its children may have relayed more.
        foreach (var relay in relays) relay.Suspend();
        try
        {
            await WriteAsync(ensemble);
        }
        finally
        {
            foreach (var relay in relays) relay.Resume();
        }
    }

    private static IEnumerable<IInternalActorRef> Descendants(IActorRef actor) =>
        ((ActorRefWithCell)actor).Children.SelectMany(Descendants).Prepend((IInternalActorRef)actor);

    private static async Task WriteAsync(LocalEnsemble ensemble)
    {
        foreach (var (id, server) in ensemble.Servers)
        {
            await using var client = await ZabClient.ConnectAsync(server, []).WaitAsync(Hang.Limit);
            await Task.WhenAll(Sizes.Select(size => client.CreateAsync($"/{id}-{size}", Value(size))))
                .WaitAsync(Hang.Limit);
        }
        foreach (var server in ensemble.Servers.Values)
        {
            await using var client = await ZabClient.ConnectAsync(server, []).WaitAsync(Hang.Limit);
            await client.SyncAsync().WaitAsync(Hang.Limit);
            foreach (var (id, size) in ensemble.Servers.Keys.SelectMany(id => Sizes.Select(size => (id, size))))
                Assert.Equal(Value(size), (await client.GetDataAsync($"/{id}-{size}")).Data);
        }
    }

    private static byte[] Value(int size)
    {
        var value = new byte[size];
        new Random(size).NextBytes(value);
        return value;
    }

    private sealed class Recorder(IActorRefProvider provider) : MinimalActorRef
    {
        public List<object> Received { get; } = [];

        public override ActorPath Path { get; } = provider.TempPath();

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender) => Received.Add(message);
    }
}
