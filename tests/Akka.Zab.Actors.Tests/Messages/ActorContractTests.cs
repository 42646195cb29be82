using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>
/// What a restart, a stop and a shutdown do to each of <see cref="ActorUses"/>. No session expires in these tests.
/// </summary>
public sealed class ActorContractTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private const string LeaseTimes = "heartbeat-interval = 1s, heartbeat-timeout = 9m, lease-operation-timeout = 1m";

    public enum Link
    {
        Wire,
        Remote,
        EmbeddedLeader,
        EmbeddedFollower,
        HostSession,

        /// <summary>An embedded leader terminates without the coordinated shutdown, which closes no session.</summary>
        Uncoordinated,
    }

    public static TheoryData<string> Uses => [.. ActorUses.All.Keys];

    [Fact]
    public void Every_public_message_and_entry_point_has_a_row()
    {
        Assembly[] assemblies = [typeof(ZabClient).Assembly, typeof(ZabSource).Assembly, typeof(ZabOptions).Assembly];
        var types = assemblies.SelectMany(static assembly => assembly.GetExportedTypes()).ToList();
        var messages = types.Where(static type => IsRecord(type) && type != typeof(ZabClientActorOptions)
            && (type.Namespace == typeof(AcquireLock).Namespace || type.Namespace == typeof(BecomeLeader).Namespace
                || type.IsSubclassOf(typeof(ReadRequest))
                && (type.Name.Contains("Watch") || type.GetProperty("Watch") is not null)));
        var methods = types.Where(static type => !IsRecord(type)).SelectMany(static type => type.GetMethods())
            .Where(static method => method.GetParameters().Any(static each => each.ParameterType == typeof(IActorRef)))
            .Select(static method => $"{method.DeclaringType!.Name}.{method.Name}("
                + $"{string.Join(", ", method.GetParameters().Select(static each => each.ParameterType.Name))})");

        var covered = ActorUses.All.Values.SelectMany(static use => use.Covers.Append(use.Confirmation.Name));

        Assert.Empty(messages.Select(static type => type.Name).Concat(methods).Except(covered));

        static bool IsRecord(Type type) => type.GetMethod("<Clone>$") is not null;
    }

    [Theory, MemberData(nameof(Uses))]
    public async Task A_restart_leaves_one_and_confirms_it_again(string name)
    {
        await using var sessions = new ZabSessions(token => ZabClient.ConnectAsync(Servers, null, token));
        var actor = await StartAsync(Sys, name, ZabClientActor.Start(Sys, sessions), sessions, Other);
        var (use, path, before) = (actor.Use, actor.Tools.Path, await actor.BegunAsync());

        await actor.RestartAsync();
        var after = await actor.BegunAsync();

        switch (use.Kind)
        {
            case UseKind.Hold:
                Assert.Equal(before, after);
                Assert.Empty(await actor.ReceivedAsync());
                Assert.Equal(1, await ChildCountAsync(Other, path));
                break;
            case UseKind.Watch:
                await Other.DeleteAsync(path);
                await actor.SkipToAsync(typeof(WatchEvent));
                Assert.Empty((await actor.ReceivedAsync()).OfType<WatchEvent>());
                break;
            case UseKind.Follow:
                Assert.Equal(before, after);
                Assert.Empty(await actor.ReceivedAsync());
                break;
            case UseKind.State:
                await actor.ReceivedAsync();
                await actor.Tools.Front.GracefulStop(Timeout);
                actor.Ref.Tell(Done.Instance);
                Assert.Equal(new ConnectionStateChanged(ConnectionState.Closed), await actor.NextAsync());
                Assert.Equal(Done.Instance, await actor.NextAsync());
                break;
            default:
                await UntilChildrenAsync(path, ActorUses.Writes);
                break;
        }
    }

    [Theory, MemberData(nameof(Uses))]
    public async Task A_stop_ends_it_after_the_actor_has_stopped(string name)
    {
        await using var sessions = new ZabSessions(token => ZabClient.ConnectAsync(Servers, null, token));
        var actor = await StartAsync(Sys, name, ZabClientActor.Start(Sys, sessions), sessions, Other);
        await actor.BegunAsync();
        var (kind, path, mayStop) = (actor.Use.Kind, actor.Tools.Path, new TaskCompletionSource());
        actor.DelayStop(mayStop.Task);
        // A later watch is answered once the mailbox has closed, which can be before the client hears of the stop.
        var stopped = actor.Ref.WatchAsync();

        Sys.Stop(actor.Ref);
        await actor.Stopping;
        await LetReleasesPassAsync(actor.Tools.Zab);
        var whileStopping = await ChildCountAsync(Other, path);
        mayStop.SetResult();
        await stopped.WaitAsync(Timeout);

        Assert.Equal(kind == UseKind.Hold ? 1 : 0, whileStopping);
        await UntilChildrenAsync(path, kind == UseKind.Write ? ActorUses.Writes : 0);
        if (kind == UseKind.Follow) await UntilUnwatchedAsync(actor.Tools.Zab, path);
        if (kind is not (UseKind.Watch or UseKind.State)) return;
        var letters = new Probe(Sys);
        await LetReleasesPassAsync(actor.Tools.Zab);
        await actor.Tools.Front.Ask<SyncReply>(new Sync("/"));
        Sys.EventStream.Subscribe(letters.Ref, typeof(AllDeadLetters));
        await Other.DeleteAsync(path);
        await actor.Tools.Front.Ask<SyncReply>(new Sync("/"));
        await actor.Tools.Front.GracefulStop(Timeout);
        letters.Ref.Tell(Done.Instance);
        while (await letters.NextAsync() is AllDeadLetters letter)
            Assert.NotEqual(actor.Ref, letter.Recipient);
    }

    [Theory, Trait("Tier", "System")]
    [InlineData(Link.Wire)]
    [InlineData(Link.Remote)]
    [InlineData(Link.EmbeddedLeader)]
    [InlineData(Link.EmbeddedFollower)]
    [InlineData(Link.HostSession)]
    [InlineData(Link.Uncoordinated)]
    public async Task A_shutdown_executes_writes_and_releases_after_the_actors_have_stopped(Link link)
    {
        var isEmbedded = link >= Link.EmbeddedLeader;
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            isEmbedded ? 3 : 1,
            $"""
            akka.zab.session-timeout.min = 10m
            akka.coordinated-shutdown.run-by-actor-system-terminate = {(link == Link.Uncoordinated ? "off" : "on")}
            {(link == Link.Remote ? OneServer.Remoting : "")}
            """);
        var leader = await ensemble.WaitForLeaderAsync();
        var system = isEmbedded
            ? ensemble.SystemOf(link == Link.EmbeddedFollower ? leader % 3 + 1 : leader)
            : ActorSystem.Create("app", $"akka.loglevel = ERROR\n{ClientSettings()}");
        await using var observer = await ZabClient.ConnectAsync(
            ensemble.ConnectionStringOf(isEmbedded ? (leader + 1) % 3 + 1 : 1));
        var services = new ServiceCollection().AddSingleton(system).AddZabClient().Services;
        await using var host = services.BuildServiceProvider();
        Func<CancellationToken, ValueTask<ZabClient>> sessions = link == Link.HostSession
            ? host.GetRequiredService<IZabClientProvider>().GetAsync
            : new ZabSessions(token => ZabClient.ConnectAsync(system, token));
        var (front, actors) = (ZabClientActor.Start(system), new List<ContractActor>());
        foreach (var name in ActorUses.All.Keys) actors.Add(await StartAsync(system, name, front, sessions, observer));
        foreach (var actor in actors) await actor.BegunAsync();
        var lease = LeaseSettings.Create(ConfigurationFactory.ParseString(LeaseTimes), "lease", "me");
        Assert.True(await new ZabLease(lease, (ExtendedActorSystem)system).Acquire());
        var mayStop = new TaskCompletionSource();
        actors.ForEach(actor => actor.DelayStop(mayStop.Task));

        var terminated = system.Terminate();
        await Task.WhenAll(actors.Select(static actor => actor.Stopping));
        await LetReleasesPassAsync(observer);
        var whileStopping = await CountsAsync();
        var leasesWhileStopping = await ChildCountAsync(observer, "/leases");
        mayStop.SetResult();
        await terminated.WaitAsync(Timeout);

        Assert.Equal(Expected(UseKind.Hold, 1), whileStopping);
        Assert.Equal(Expected(UseKind.Write, ActorUses.Writes), await CountsAsync());
        Assert.Equal(1, leasesWhileStopping);
        Assert.Equal(link == Link.Uncoordinated ? 1 : 0, await ChildCountAsync(observer, "/leases"));

        string ClientSettings() => link == Link.Wire
            ? $"akka.zab.client {{ transport = wire, servers = [\"{ensemble.ConnectionString}\"] }}"
            : $"{OneServer.Remoting}\nakka.zab.client.servers = "
                + $"[\"{((ExtendedActorSystem)ensemble.SystemOf(1)).Provider.DefaultAddress}\"]";

        string[] Expected(UseKind kind, int count) =>
            [.. actors.Select(actor => $"{actor.Tools.Path}: {(actor.Use.Kind == kind ? count : 0)}")];

        Task<string[]> CountsAsync() => Task.WhenAll(
            actors.Select(async actor => $"{actor.Tools.Path}: {await ChildCountAsync(observer, actor.Tools.Path)}"));
    }

    private static async Task<ContractActor> StartAsync(
        ActorSystem system, string name, IActorRef front, Func<CancellationToken, ValueTask<ZabClient>> sessions,
        ZabClient observer)
    {
        var (zab, created) = (await sessions(default), await observer.CreateAsync($"/{name}", []));
        await zab.SyncAsync();
        await front.Ask<SyncReply>(new Sync("/"), Timeout);
        var tools = new ActorTools(front, zab, sessions, created.Path, created.Stat.CreatedZxid);
        return new ContractActor(system, ActorUses.All[name], tools);
    }

    /// <summary>Makes more round trips than a release needs, so that one that comes too early is seen.</summary>
    private static async Task LetReleasesPassAsync(ZabClient zab)
    {
        for (var i = 0; i < 20; i++) await zab.SyncAsync();
    }

    private static async Task<int> ChildCountAsync(ZabClient zab, string path)
    {
        await zab.SyncAsync();
        return (await zab.ExistsAsync(path))?.ChildCount ?? 0;
    }
}
