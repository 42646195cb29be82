using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Extensions.Tests.Clusters;

/// <summary>
/// An Akka cluster of real processes whose split-brain resolver, singleton and shards use the ensemble's leases. Each
/// has one holder at a time, even when processes are killed or paused.
/// </summary>
[Trait("Tier", "System")]
public sealed class OneHolderTests(ShortSessionServer server, ITestOutputHelper output)
    : IAsyncLifetime, IClassFixture<ShortSessionServer>
{
    private readonly ConcurrentQueue<(int Node, string What, int Incarnation, long Time)> _held = [];
    private readonly List<Process> _nodes = [];
    private readonly ConcurrentQueue<string> _log = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            node.Kill();
            await node.WaitForExitAsync();
            node.Dispose();
        }
        foreach (var line in _log) output.WriteLine(line);
    }

    [Fact]
    public async Task The_singleton_and_each_shard_have_one_holder_when_one_node_is_killed_and_the_next_is_paused()
    {
        var root = await server.RootAsync();
        var port = FreePorts.One();
        for (var node = 0; node < 3; node++) Start(root, node == 0 ? port : 0, $"akka.tcp://orders@127.0.0.1:{port}");
        await OneServer.UntilAsync(() => _held.Count(static held => held.What == Node.Up) == 3);
        await TakenAsync(0, 1, 2);

        var killed = HolderOfTheSingleton();
        _nodes[killed].Kill();
        var left = new[] { 0, 1, 2 }.Except([killed]).ToArray();
        await TakenAsync(left);

        // The cluster splits in half, and the lease decides which half survives.
        var stopped = HolderOfTheSingleton();
        Command.Signal(_nodes[stopped].Id, "STOP");
        await TakenAsync([.. left.Except([stopped])]);
        Command.Signal(_nodes[stopped].Id, "CONT");
        using var timeout = new CancellationTokenSource(OneServer.Patience);
        await _nodes[stopped].WaitForExitAsync(timeout.Token);

        foreach (var what in Node.All) AssertNeverTwo(what);
    }

    private void Start(string servers, int port, string seed)
    {
        var process = Command.For(typeof(Node).Assembly, "node", servers, $"{port}", seed).InOwnSession().Start();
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
