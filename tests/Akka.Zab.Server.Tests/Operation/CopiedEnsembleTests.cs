using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary>The data of seed nodes with TLS and a console starts on other addresses.</summary>
[Trait("Tier", "System")]
public sealed class CopiedEnsembleTests : IAsyncLifetime
{
    private const string Warning = "does not contact";
    private static readonly int[] Ids = SecuredEnsemble.Ids;

    private readonly SecuredEnsemble _ensemble = new() { Options = ["--seed-nodes-for", "orders"] };
    private readonly int[] _newPorts = FreePorts.Of(3);
    private TcpListener[] _originals = [];

    public async Task InitializeAsync()
    {
        await _ensemble.StartAsync();
        await _ensemble.CloseRootAsync();
    }

    public async Task DisposeAsync()
    {
        Array.ForEach(_originals, static listener => listener.Dispose());
        await _ensemble.DisposeAsync();
    }

    [Fact]
    public async Task A_copy_never_connects_to_the_original()
    {
        await ReplaceWithListenersAsync();
        Array.ForEach(Ids, Move);
        // An empty server learns the original's addresses from the other copies.
        Directory.Delete(_ensemble.PathOf("server-3/data"), recursive: true);

        await ServeApartAsync();
        await CorrectAsync(1);
        foreach (var id in Ids) await _ensemble.KillAsync(id);
        await ServeApartAsync();

        async Task ServeApartAsync()
        {
            await Task.WhenAll(Ids.Select(_ensemble.StartAsync));
            await Poll.UntilAsync(
                () => Ids.Count(id => _ensemble[id].Output.Contains("Welcome from")) >= 2, Hang.Limit);
            Assert.Contains("addresses are not contacted", await _ensemble.RunAsync("status"));
            await _ensemble.RunAsync("stat", "/orders");
            Assert.DoesNotContain(_originals, static listener => listener.Pending());
            Assert.All(Ids, id => Assert.Matches($"{Warning}.*zab members add", _ensemble[id].Output));
        }
    }

    [Fact]
    public async Task A_server_that_moves_alone_waits_for_its_correction_and_not_again()
    {
        await _ensemble.KillAsync(3);
        Move(3);

        var serving = _ensemble.StartAsync(3);
        await Poll.UntilAsync(() => serving.IsCompleted || _ensemble[3].Output.Contains(Warning), Hang.Limit);
        Assert.False(serving.IsCompleted);
        await CorrectAsync(3);
        await serving;

        await _ensemble.KillAsync(3);
        await _ensemble.StartAsync(3);
        Assert.DoesNotContain(Warning, _ensemble[3].Output);
    }

    [ToolFact("/bin/bash")]
    public async Task The_manuals_drill_serves_a_backup_apart_from_the_original()
    {
        await _ensemble.RunAsync("backup", _ensemble.PathOf("zab.backup"));
        await ReplaceWithListenersAsync();
        var steps = MarkdownPage.Read("src/docs/operate/recovery.md").CodeBlocks
            .Where(static block => block.Contains("drill/"))
            .Select(static block => Regex.Replace(block, @"(?<=-port )\d+", _ => $"{FreePorts.One()}"))
            .Select(static block => block.Replace("zab server", "zab server --until-input-ends"))
            .Select(block => $"set -e; cd \"{_ensemble.PathOf("")}\"; zab() {{ $ZAB \"$@\"; }}\n{block}").ToArray();

        await using var drill = ZabProcess.StartScript(_ensemble.Hosts, steps[0]);
        await drill.LineAsync("serves after");

        Assert.Contains("orders", await ZabProcess.RunScriptAsync(_ensemble.Hosts, 0, steps[1]));
        Assert.DoesNotContain(_originals, static listener => listener.Pending());
        Assert.DoesNotContain(Warning, drill.Output);
    }

    private async Task ReplaceWithListenersAsync()
    {
        foreach (var id in Ids) await _ensemble.KillAsync(id);
        _originals = [.. Ids.Select(id => new TcpListener(IPAddress.Loopback, _ensemble.AkkaPort + id - 1))];
        Array.ForEach(_originals, static listener => listener.Start());
    }

    /// <summary>Gives all members new addresses in one server's settings.</summary>
    private void Move(int server)
    {
        var file = _ensemble.PathOf($"server-{server}/zab.conf");
        File.WriteAllText(file, Ids.Aggregate(
            File.ReadAllText(file),
            (text, id) => text.Replace($":{_ensemble.AkkaPort + id - 1}\"", $":{_newPorts[id - 1]}\"")));
    }

    private Task<string> CorrectAsync(int id) =>
        _ensemble.RunAsync("members", "add", $"{id}=127.0.0.1:{_newPorts[id - 1]}:{id}");
}
