using System.Globalization;
using System.Text.Json;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The program of "A complete node" reaches production by its settings alone.</summary>
[Trait("Tier", "System")]
public sealed class NodeProgramTests : IAsyncLifetime
{
    private readonly TestFolder _folder = new("node");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _firstPort = FreePorts.InARow(3);
    private readonly List<ZabProcess> _nodes = [];
    private int _invoice;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var (index, node) in _nodes.Index())
        {
            await File.WriteAllTextAsync(Path.Combine(_folder, $"node-{index}.log"), node.Output);
            await node.DisposeAsync();
        }
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task It_runs_against_zab_dev()
    {
        await using var dev = await ServerProcesses.StartAsync("--set", "akka.zab.system-name=orders");

        await ServesAsync(nodes: 2, $"Zab__ConnectionString={dev.Hosts}");
        await StopsAsync();
    }

    [Fact]
    public async Task It_runs_against_zab_init_with_the_printed_settings_and_three_sessions_for_each_node()
    {
        await using var production = new SecuredEnsemble { Options = ["--seed-nodes-for", "orders"] };
        await production.StartAsync();
        var printed = await production.PrepareApplicationAsync();
        await production.RunAsync("acl", "set", "/", "world:anyone:r");

        await ServesAsync(nodes: 3, printed);

        using var status = JsonDocument.Parse(await production.RunAsync("status", "--json"));
        Assert.All(
            status.RootElement.EnumerateArray(),
            server => Assert.InRange(server.GetProperty("sessions").GetInt32(), 7, 9));
        await StopsAsync();
    }

    private async Task ServesAsync(int nodes, params string[] variables)
    {
        var environment = variables.Select(static line => line.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
        var program = Repository.Built("tests/Akka.Zab.Orders", "Akka.Zab.Orders.dll");
        for (var node = 0; node < nodes; node++)
        {
            var command = new Command(Command.DotNetHost, program, "--urls", UrlOf(node)) { Folder = _folder };
            _nodes.Add(ZabProcess.StartCommand(command.With(environment)));
            await _nodes[node].LineAsync("Now listening");
        }
        for (var node = 0; node < nodes; node++)
        {
            await Poll.UntilAsync(async () => await HealthAsync(node, "ready") == "Healthy", Hang.Limit, 200);
            Assert.Equal("Healthy", await HealthAsync(node, "live"));
            await OrderAsync(node);
        }
        Assert.All(_nodes, node => Assert.DoesNotContain("cannot join", node.Output));
    }

    /// <summary>Stops all nodes but the last, which must then continue the invoices.</summary>
    private async Task StopsAsync()
    {
        foreach (var node in _nodes[..^1])
        {
            node.Terminate();
            Assert.Equal(0, await node.ExitAsync());
        }
        await OrderAsync(_nodes.Count - 1);
    }

    // A request that times out may still be billed, so the numbers need not be consecutive.
    private Task OrderAsync(int node) => Poll.UntilAsync(
        async () =>
        {
            using var response = await _http.PostAsync($"{UrlOf(node)}/carts/{_invoice}", null);
            if (!response.IsSuccessStatusCode) return false;
            var invoice = int.Parse(await response.Content.ReadAsStringAsync(), CultureInfo.InvariantCulture);
            Assert.True(invoice > _invoice, $"Invoice {invoice} follows {_invoice}.");
            _invoice = invoice;
            return true;
        },
        Hang.Limit);

    private async Task<string> HealthAsync(int node, string path)
    {
        using var response = await _http.GetAsync($"{UrlOf(node)}/{path}");
        return await response.Content.ReadAsStringAsync();
    }

    private string UrlOf(int node) => $"http://127.0.0.1:{_firstPort + node}";
}
