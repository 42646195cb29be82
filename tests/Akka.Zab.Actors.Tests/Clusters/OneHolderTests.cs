using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>
/// An Akka cluster of real processes whose split-brain resolver, singleton and shards use the ensemble's leases. Each
/// has one holder at a time, even when processes are killed or paused.
/// </summary>
[Trait("Tier", "System")]
public sealed class OneHolderTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Killed = 0, Paused = 1, Survivor = 2;

    private readonly ConcurrentQueue<(int Node, string What, int Incarnation, long Time)> _held = [];
    private readonly List<Process> _nodes = [];
    private readonly ConcurrentQueue<string> _log = [];
    private OneServer _server = null!;

    public async Task InitializeAsync() =>
        _server = await OneServer.StartAsync(OneServer.ShortSessions, "akka.zab.session-timeout.max = 10m");

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            node.Kill();
            await node.WaitForExitAsync();
            node.Dispose();
        }
        foreach (var line in _log) output.WriteLine(line);
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task The_singleton_and_each_shard_have_one_holder_when_one_node_is_killed_and_the_next_is_paused()
    {
        var root = await _server.RootAsync();
        var port = FreePorts.One();
        var seed = $"akka.tcp://orders@127.0.0.1:{port}";
        // The singleton runs on the oldest node, so the order of joining assigns the roles.
        Start(root, port, seed, TimeSpan.FromSeconds(2));
        Start(root, 0, seed, TimeSpan.FromSeconds(2));
        await UpAsync(2);
        // If a stall of the server ended this session, the paused node could get the resolver's lease and stay up.
        Start(root, 0, seed, TimeSpan.FromMinutes(10));
        await UpAsync(3);
        await TakenAsync(Killed, Paused, Survivor);

        Assert.Equal(Killed, HolderOfTheSingleton());
        _nodes[Killed].Kill();
        await TakenAsync(Paused, Survivor);

        // The cluster splits in half, and the lease decides which half survives.
        Assert.Equal(Paused, HolderOfTheSingleton());
        Command.Signal(_nodes[Paused].Id, "STOP");
        await TakenAsync(Survivor);
        Command.Signal(_nodes[Paused].Id, "CONT");
        using var timeout = new CancellationTokenSource(Hang.Limit);
        await _nodes[Paused].WaitForExitAsync(timeout.Token);

        foreach (var what in Node.All) AssertNeverTwo(what);
    }

    private void Start(string servers, int port, string seed, TimeSpan sessionTimeout)
    {
        var process = Command.For(typeof(Node).Assembly, "node", servers, $"{port}", seed, $"{sessionTimeout}")
            .InOwnSession().Start();
        var node = _nodes.Count;
        _nodes.Add(process);
        _ = ListenAsync(node, process);
    }

    private async Task ListenAsync(int node, Process process)
    {
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is [var what, var incarnation, var time] && (what == Node.Up || Node.All.Contains(what)))
            {
                _held.Enqueue((node, what, int.Parse(incarnation, CultureInfo.InvariantCulture),
                    long.Parse(time, CultureInfo.InvariantCulture)));
            }
            else
            {
                _log.Enqueue($"node {node}: {line}");
            }
        }
    }

    private Task UpAsync(int nodes) =>
        OneServer.UntilAsync(() => _held.Count(static held => held.What == Node.Up) == nodes);

    /// <summary>Waits until these nodes hold the singleton and all shards.</summary>
    private Task TakenAsync(params int[] nodes)
    {
        var now = Stopwatch.GetTimestamp();
        return OneServer.UntilAsync(() => Node.All.All(what =>
            _held.Any(held => held.What == what && held.Time > now && nodes.Contains(held.Node))));
    }

    private int HolderOfTheSingleton() => _held.Last(static held => held.What == Node.Singleton).Node;

    /// <summary>Asserts that each holder has finished before the next one starts.</summary>
    private void AssertNeverTwo(string what)
    {
        var holders = _held.Where(held => held.What == what)
            .GroupBy(static held => (held.Node, held.Incarnation))
            .Select(static of => (Of: of.Key, First: of.Min(static held => held.Time), Last: of.Max(static held => held.Time)))
            .OrderBy(static of => of.First).ToList();
        Assert.All(holders.Zip(holders.Skip(1)), static pair => Assert.True(
            pair.First.Last < pair.Second.First, $"{pair.First} still held it when {pair.Second} began"));
    }
}
