using Akka.Actor;
using Akka.Cluster;
using Akka.DependencyInjection;
using Node = Akka.Cluster.Cluster;

namespace Akka.Zab.TestKit;

/// <summary>Replaces an ensemble's seed nodes: hosts with the same actor system name form one Akka cluster.</summary>
internal sealed class ApplicationClusters : IExtension
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly List<Node> _nodes = [];
    private volatile bool _hasEnded;

    public NodeNetwork Network { get; } = new();

    /// <summary>The nodes that run, and are not isolated.</summary>
    public Node[] Connected
    {
        get
        {
            lock (_lock) return [.. _nodes.Where(node => !HasTerminated(node) && Network.IsConnected(node.System))];
        }
    }

    public static ApplicationClusters Of(ActorSystem system) => system.Settings.Setup.Get<DependencyResolverSetup>()
        .Value.DependencyResolver.GetService<ApplicationClusters>();

    /// <summary>Adds a node. If it has lost its seed nodes, it joins those that are running, or else itself.</summary>
    public void Add(Node node)
    {
        InformedDetector.Attach(node.System, Network);
        CoordinatedShutdown.Get(node.System).AddTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind, "zab-test-down", () => DownUnlessAbleToLeaveAsync(node));
        lock (_lock)
        {
            _nodes.RemoveAll(HasTerminated);
            var seeds = Peers(node, _nodes.Where(IsJoinedHere)).Select(static other => other.SelfAddress).ToList();
            if (IsJoinedHere(node)) node.JoinSeedNodes(seeds.Count > 0 ? seeds : [node.SelfAddress]);
            _nodes.Add(node);
        }
    }

    /// <summary>Notes that the servers have stopped for good.</summary>
    public void End() => _hasEnded = true;

    /// <summary>
    /// Waits until the nodes know each other, unless a partition may prevent that. Before that, a fault could take away
    /// a node's only seed node.
    /// </summary>
    public async Task WhenJoinedAsync(CancellationToken cancellationToken)
    {
        await UntilAsync("join each other", () => Network.IsPartitioned || HaveJoined(), cancellationToken)
            .ConfigureAwait(false);
        // Akka.Cluster creates a member's failure detector with its first heartbeat, after a second or two.
        var nodes = Connected;
        var unmonitored =
            from node in nodes
            from peer in nodes
            where peer != node && Knows(node, peer) && !node.FailureDetector.IsMonitoring(peer.SelfAddress)
            select (node.FailureDetector, peer.SelfAddress);
        foreach (var (detectors, address) in unmonitored) detectors.Heartbeat(address);

        bool HaveJoined()
        {
            var joining = Array.FindAll(Connected, IsJoinedHere);
            return joining.All(node => Peers(node, joining).All(peer => Knows(node, peer)));
        }
    }

    /// <summary>Waits until the connected nodes of each name agree on one cluster, without a lost member.</summary>
    public async Task WhenStableAsync(CancellationToken cancellationToken)
    {
        await UntilAsync("form a stable cluster", AreStable, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(Connected.Select(static node => ClusterEvents.DeliveredAsync(node.System)))
            .WaitAsync(ServerSystems.Timeout, cancellationToken).ConfigureAwait(false);

        bool AreStable()
        {
            var nodes = Connected;
            return nodes.All(node => IsStable(node) && Peers(node, nodes).All(peer => Knows(node, peer)));
        }
    }

    private static bool HasTerminated(Node node) => node.System.WhenTerminated.IsCompleted;

    private static bool IsJoinedHere(Node node) =>
        !node.IsTerminated && node.System.Settings.Config.GetBoolean(ApplicationConfig.JoinsHosts);

    private static IEnumerable<Node> Peers(Node node, IEnumerable<Node> nodes) =>
        nodes.Where(other => other.SelfAddress.System == node.SelfAddress.System);

    private static bool Knows(Node node, Node peer) =>
        node.State.Members.Any(member => member.UniqueAddress.Equals(peer.SelfUniqueAddress));

    private static string Describe(Node node)
    {
        var state = node.State;
        var members = state.Members.Select(
            member => $"{member.Address} {member.Status}{(state.Unreachable.Contains(member) ? " unreachable" : "")}");
        return $"{node.SelfAddress} sees [{string.Join(", ", members)}].";
    }

    private bool IsStable(Node node) => !node.IsTerminated && node.State is { Unreachable.Count: 0 } state
        && state.Members.All(member => member.Status == MemberStatus.Up && !IsLost(node, member));

    private bool IsLost(Node observer, Member member) => !member.Address.Equals(observer.SelfAddress)
        && (Network.IsCut(observer.System, member.Address) || Network.IsKnownLost(observer.System, member.Address));

    // A leave needs the other members, and a handover needs the servers. Each phase would wait for its timeout.
    private async Task<Done> DownUnlessAbleToLeaveAsync(Node node)
    {
        if (node.IsTerminated || node.State.Members.IsEmpty) return Done.Instance;
        var hasNoLeases = _hasEnded && ApplicationConfig.Evicts(node.System.Settings.Config);
        if (!hasNoLeases && Network.IsConnected(node.System)) return Done.Instance;
        node.Down(node.SelfAddress);
        while (!node.IsTerminated && node.SelfMember.Status is not (MemberStatus.Down or MemberStatus.Removed))
            await Task.Delay(PollInterval).ConfigureAwait(false);
        return Done.Instance;
    }

    private async Task UntilAsync(string goal, Func<bool> isReached, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_hasEnded, typeof(TestEnsemble));
            if (isReached()) return;
            if (TimeProvider.System.GetElapsedTime(start) > ServerSystems.Timeout)
            {
                throw new TimeoutException(
                    $"The hosts did not {goal} within {ServerSystems.Timeout.TotalSeconds} s. "
                    + string.Join(' ', Connected.Select(Describe)));
            }
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }
}
