namespace Akka.Zab.FailoverApp;

/// <summary>A fault of one application node.</summary>
public enum NodeFault
{
    /// <summary><c>SIGKILL</c>.</summary>
    Kill,

    /// <summary><c>SIGKILL</c>, after which its address is gone too.</summary>
    ContainerCrash,

    /// <summary><c>SIGKILL</c>, and a new process at once.</summary>
    Restart,

    /// <summary>The same, but the new process has another port.</summary>
    RestartOnNewPort,

    /// <summary>A firewall resets all of its connections, so that it only seems to have crashed.</summary>
    Rejection,

    /// <summary><c>SIGSTOP</c>.</summary>
    Freeze,

    /// <summary>All packets to and from the node are dropped.</summary>
    Isolation,

    /// <summary>The node is cut from the other nodes, while all of them reach the servers.</summary>
    BridgedCut,

    /// <summary><c>SIGTERM</c>.</summary>
    CleanStop,
}

/// <summary>Three or more nodes of this application, with servers or with Akka.NET alone, and their events.</summary>
/// <inheritdoc cref="ApplicationSite(ServerNetwork, string, int[], int[], string, string?)" path="/param"/>
public sealed class FailoverSite(
    ServerNetwork network, string folder, int[] servers, int[] nodes, string settings, string? zab = null)
    : ApplicationSite(network, folder, servers, nodes, settings, zab)
{
    private readonly List<NodeEvent> _events = [];
    private readonly Dictionary<int, int> _numbers = [], _ports = [];
    private readonly string _shared = Directory.CreateDirectory($"{folder}/shared").FullName;

    /// <summary>True for persistent entities, backlogs and bad requests, which need servers.</summary>
    public bool IsLoaded { get; init; }

    /// <summary>False for nodes that use the servers without <c>WithZabDowning</c>.</summary>
    public bool IsEarly { get; init; } = true;

    /// <summary>The events so far. <see cref="FailAsync"/> discards the earlier requests and member counts.</summary>
    public NodeEvent[] Events
    {
        get { lock (_events) return [.. _events]; }
    }

    private string[] Keys =>
        [.. Servers.Length > 0 ? [ActorKeys.Fenced] : (string[])[], ActorKeys.Singleton, .. ActorKeys.Entities];

    /// <summary>Starts all processes, and waits until the application answers.</summary>
    public async Task StartAsync()
    {
        StartIfEnded(Servers);
        // One node starts after the other, so that the oldest node is also the first candidate in the election.
        foreach (var (index, host) in Nodes.Index())
        {
            StartIfEnded(host);
            await UntilAsync($"the node on host {host} has joined", Nodes[..(index + 1)], () => Task.FromResult(
                MembersSeenBy(host, Events) > index && HasAnswers(host, Keys.Except(ActorKeys.Entities), Events)));
        }
        await RecoverAsync(Nodes);
    }

    /// <summary>Returns the host on which a key has started last.</summary>
    public int HostOf(string key) =>
        Started[Instance.AllOf(Events).Where(one => one.Key == key).MaxBy(one => one.Start)!.Node].Host;

    /// <summary>Causes a fault, and waits until the other nodes have taken over that node's actors.</summary>
    /// <exception cref="InvalidOperationException">Another process has ended.</exception>
    /// <exception cref="TimeoutException">An actor has not moved.</exception>
    public async Task<Outage> FailAsync(int host, NodeFault fault)
    {
        lock (_events) _events.RemoveAll(one => one.Kind is EventKind.Sent or EventKind.Answered or EventKind.Members);
        int[] others = [.. Nodes.Except([host])];
        string[] keys = [.. Keys.Where(key => HostOf(key) == host)];
        var outage = new Outage(NodeEvent.Now, _numbers[host], [.. others.Select(other => _numbers[other])], keys);
        switch (fault)
        {
            case NodeFault.Kill:
                await KillAsync(host);
                break;
            case NodeFault.ContainerCrash:
                await KillAsync(host);
                await IsolateAsync(host);
                break;
            case NodeFault.Restart or NodeFault.RestartOnNewPort:
                await RestartAsync(host, onNewPort: fault == NodeFault.RestartOnNewPort);
                break;
            case NodeFault.Rejection:
                Reject(host);
                break;
            case NodeFault.Freeze:
                Pause(host);
                break;
            case NodeFault.Isolation:
                await IsolateAsync(host);
                break;
            case NodeFault.BridgedCut:
                Cut([host], others);
                Cut(others, [host]);
                break;
            case NodeFault.CleanStop:
                this[host].Terminate();
                break;
        }
        await UntilAsync(
            $"{string.Join(", ", keys)} have left host {host}", others,
            () => Task.FromResult(outage.DurationOf(keys, Events) is not null));
        return outage;
    }

    /// <summary>Kills a node, and starts another process on its host.</summary>
    public async Task RestartAsync(int host, bool onNewPort)
    {
        await KillAsync(host);
        if (onNewPort) _ports[host] = FailoverNode.Port + Started.Count;
        StartIfEnded(host);
    }

    /// <summary>True once the latest process on a host sends its requests.</summary>
    public bool HasStarted(int host) => Recent(host, EventKind.Sent, Events).Any();

    /// <summary>
    /// Ends all faults, restarts each node that ends, and waits until there is one cluster in which each actor runs
    /// once and answers every node.
    /// </summary>
    /// <param name="survivors">The hosts whose nodes must keep running.</param>
    /// <returns>The events up to that state.</returns>
    public async Task<NodeEvent[]> RecoverAsync(int[] survivors)
    {
        await HealAsync();
        // A node's view can be stale for a moment, so the application must stay whole for several checks.
        var (whole, events) = (0, Events);
        await UntilAsync("one application answers", survivors, () =>
        {
            StartIfEnded([.. Nodes.Except(survivors)]);
            return Task.FromResult((whole = IsWhole(Nodes, events = Events) ? whole + 1 : 0) >= 4);
        });
        return events;
    }

    /// <summary>Gives each singleton and entity on a host work for that long.</summary>
    public Task FillMailboxesAsync(int host, TimeSpan work)
    {
        var file = Troublemaker.BacklogFile(_shared, _numbers[host]);
        File.WriteAllText($"{file}.new", $"{(int)(work / Job.Duration)}");
        File.Move($"{file}.new", file);
        return UntilAsync($"host {host} has its backlog", Nodes, () => Task.FromResult(!File.Exists(file)));
    }

    /// <summary>Starts or stops a node's request at which both singletons and an entity throw.</summary>
    public void RepeatBadRequest(int host, bool isOn)
    {
        var file = Troublemaker.FailingFile(_shared, _numbers[host]);
        if (isOn) File.WriteAllText(file, "");
        else File.Delete(file);
    }

    /// <summary>Waits until the new instances of a node's entities have deleted the events that it had.</summary>
    public Task AwaitSnapshotsAsync(Outage outage, int[] survivors) =>
        UntilAsync("the entities have taken snapshots", survivors, () =>
        {
            var stored = Events
                .Where(one => one.Kind == EventKind.Acknowledged && one.At > outage.Began && one.Node != outage.Node)
                .ToLookup(one => one.Key);
            return Task.FromResult(outage.Keys.Intersect(ActorKeys.Entities)
                .All(key => stored[key].Count() > 2 * Ledger.SnapshotInterval));
        });

    /// <summary>True if these nodes and the servers are the whole cluster, in which each actor runs once.</summary>
    public bool IsWhole(int[] nodes) => IsWhole(nodes, Events);

    /// <summary>True if each actor has answered each of these nodes in the last 2 s.</summary>
    public bool IsServed(int[] nodes) => Events is var events && nodes.All(host => HasAnswers(host, Keys, events));

    /// <summary>True if a singleton or an entity runs on a host.</summary>
    public bool RunsActors(int host) => Instance.AllOf(Events).Any(one => one.IsRunning && one.Node == _numbers[host]);

    public override void Pause(int host)
    {
        Record(host, EventKind.Frozen);
        base.Pause(host);
    }

    public override void Reject(int host)
    {
        Record(host, EventKind.Rejected);
        base.Reject(host);
    }

    protected override async Task ResumeAsync()
    {
        await base.ResumeAsync();
        foreach (var host in Paused) Record(host, EventKind.Resumed);
    }

    protected override ZabProcess StartNode(int host, int number)
    {
        var (seeds, certificates) = Setup is null
            ? (AddressesOf(Nodes, FailoverNode.Port), "")
            : (AddressesOf(Servers, InitSetup.AkkaPort), $"{Setup.Folder}/clients");
        string[] arguments =
        [
            $"{number}", $"{ServerNetwork.AddressOf(host)}", $"{_ports.GetValueOrDefault(host, FailoverNode.Port)}",
            seeds, certificates, IsLoaded ? _shared : "", $"{IsEarly}", $"{_numbers.ContainsKey(host)}", Settings,
        ];
        var process = StartOn(host, Command.For(typeof(FailoverSite).Assembly, arguments));
        _numbers[host] = number;
        _ = ReadAsync(process, number);
        return process;
    }

    private async Task ReadAsync(ZabProcess process, int number)
    {
        await foreach (var line in process.LinesAsync())
            if (NodeEvent.Parse(line) is { } printed) Record(printed);
        Record(new NodeEvent(NodeEvent.Now, number, EventKind.Exited));
    }

    private void Record(int host, EventKind kind)
    {
        if (_numbers.TryGetValue(host, out var node)) Record(new NodeEvent(NodeEvent.Now, node, kind));
    }

    private void Record(NodeEvent happened)
    {
        lock (_events) _events.Add(happened);
    }

    private bool IsWhole(int[] nodes, NodeEvent[] events) =>
        nodes.All(host => MembersSeenBy(host, events) == Servers.Length + nodes.Length)
        && nodes.All(host => HasAnswers(host, Keys, events))
        && Instance.AllOf(events).Count(instance => instance.IsRunning) == Keys.Length;

    private long MembersSeenBy(int host, NodeEvent[] events) =>
        Recent(host, EventKind.Members, events).LastOrDefault()?.Value ?? 0;

    private bool HasAnswers(int host, IEnumerable<string> keys, NodeEvent[] events) =>
        !keys.Except(Recent(host, EventKind.Answered, events).Select(answer => answer.Key)).Any();

    private IEnumerable<NodeEvent> Recent(int host, EventKind kind, NodeEvent[] events)
    {
        var (node, since) = (_numbers[host], NodeEvent.Now - TimeSpan.FromSeconds(2));
        return events.Where(one => one.Kind == kind && one.Node == node && one.At > since);
    }
}
