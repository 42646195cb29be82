using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// One server, and nodes with <c>WithZabSeedNodes</c> that miss only the heartbeats that a test names. The first node
/// has the lowest address of the nodes, and the server leads the Akka cluster.
/// </summary>
internal sealed class EvictionSite : IAsyncDisposable
{
    private readonly Queue<int> _ports = new(FreePorts.Of(8).Order());
    private readonly List<HostedApplication> _nodes = [];
    private string _settings = "";

    public InProcessServer Server { get; private set; } = null!;

    public ZabClient Zab { get; private set; } = null!;

    public string Seeds => $"127.0.0.1:{Server.Address.Port}";

    public static async Task<EvictionSite> StartAsync(string stableAfter = "2s", string ofServer = "")
    {
        // With such a short stable-after, Akka's resolver would down all nodes if a busy machine delayed its decision.
        var times = $"stable-after = {stableAfter}, down-all-when-unstable = 1h";
        var site = new EvictionSite { _settings = $"akka.cluster.split-brain-resolver {{ {times} }}" };
        site.Server = await InProcessServer.StartAsync(1, [site._ports.Dequeue()], $"""
            akka.zab.system-name = orders
            akka.cluster.gossip-interval = 200ms
            {FixtureSettings.ClusterNode}
            {site._settings}
            {ofServer}
            """);
        await site.Server.JoinedAsync();
        site.Zab = await ZabClient.ConnectAsync(site.Server.System, []);
        return site;
    }

    /// <summary>True if a node or server runs Akka's resolver below our downing provider.</summary>
    public static bool RunsResolver(ActorSystem system) =>
        ((ExtendedActorSystem)system).SystemGuardian.GetChild(["cluster", "core", "daemon", "downingProvider"])
            is ActorRefWithCell provider
        && provider.Children.Append(provider).OfType<ActorRefWithCell>()
            .Any(static actor => actor.Underlying.Props.Type.Name == "SplitBrainResolver");

    /// <summary>Returns the removal margin that a singleton's manager or a shard coordinator now uses.</summary>
    public static TimeSpan MarginOf(IActorRef tool)
    {
        var actor = AkkaLookups.Instance.GetValue(((ActorRefWithCell)tool).Underlying)!;
        return (TimeSpan)(actor.GetType().FullName == AkkaLookups.Names.SingletonManager
            ? AkkaLookups.Singleton.Margin!.GetValue(actor)
            : AkkaLookups.Sharding.Margin!.GetValue(AkkaLookups.Sharding.DDataLogic!.GetValue(actor)))!;
    }

    /// <summary>Ends nodes like a crash, and lets the others miss their heartbeats.</summary>
    public async Task CrashAsync(params HostedApplication[] crashed)
    {
        foreach (var observer in _nodes.Except(crashed))
            foreach (var node in crashed) ScriptedDetector.Miss(observer, node);
        await Task.WhenAll(crashed.Select(static node => node.System.Terminate()));
    }

    /// <summary>Starts a node, and waits until it is up.</summary>
    public async Task<HostedApplication> JoinAsync(Action<AkkaConfigurationBuilder>? after = null)
    {
        var node = await HostedApplication.StartAsync(
            akka =>
            {
                akka.AddHocon($"{_settings}\n{ScriptedDetector.Hocon}", HoconAddMode.Prepend).WithZabSeedNodes(Seeds);
                after?.Invoke(akka);
            },
            _ports.Dequeue());
        _nodes.Add(node);
        foreach (var observer in _nodes.Select(static one => one.Node).Where(static one => !one.IsTerminated))
        {
            await HostedApplication.UntilAsync(() => observer.State.Members.Any(member =>
                member.UniqueAddress.Equals(node.Node.SelfUniqueAddress) && member.Status == MemberStatus.Up));
        }
        return node;
    }

    /// <summary>Returns the path of a node's ephemeral znode, or with <c>evicted</c> that of its record.</summary>
    public static string PathOf(HostedApplication node, string kind = "node") =>
        $"/leases/{kind}@{node.Node.SelfAddress.HostPort()}#{node.Node.SelfUniqueAddress.Uid}";

    public Task ExistsAsync(string path) =>
        Poll.UntilAsync(async () => await Zab.ExistsAsync(path) is not null, Hang.Limit);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
        await Zab.DisposeAsync();
        await Server.DisposeAsync();
    }
}
