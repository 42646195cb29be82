using System.Text.RegularExpressions;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>Follows "A running application" in the manual, and its way back.</summary>
[Trait("Tier", "System")]
public sealed class AdoptionTests : IAsyncLifetime
{
    private const string Role = "akka.cluster.roles = [zab-app]";

    private readonly ServerProcesses _servers = new();
    private readonly AdoptingApplication _application = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _application.DisposeAsync();
        await _servers.DisposeAsync();
    }

    [Fact]
    public async Task Nothing_runs_twice_and_no_node_ends_on_the_way_there_and_back()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/operate/akka-cluster.md"));
        var toolRoles = Regex.Matches(page, @"(?m)^  (\S+\.role = zab-app)").Select(static line => line.Groups[1]);
        var roles = $"{Role}\nakka.cluster {{ {string.Join(", ", toolRoles)} }}";
        var servers = string.Join(',', _servers.Addresses.Select(static address => new Uri(address).Authority));
        await _application.StartAsync(new(""));

        await _application.DeployAsync(new(Role));
        await _application.DeployAsync(new(roles));
        _servers.Settings = SettingsWith(_application.Seeds);
        _servers.Start(1, 2, 3);
        await _application.VerifyAsync(servers: 3);
        await _application.DeployAsync(new("", servers));
        await RestartServersAsync(seeds: null);

        await _application.VerifyAsync(servers: 3);
        await using (var zab = await ZabClient.ConnectAsync(_servers.Hosts))
            Assert.Contains((await zab.GetChildrenAsync("/leases")).Names, static name => name.Contains("singleton"));

        await _application.DeployAsync(new(roles));
        await RestartServersAsync(seeds: []);
        await _application.VerifyAsync(servers: 0);
        await _application.DeployAsync(new(Role));
        await _application.DeployAsync(new(""));
    }

    // The manual requires the nodes' stable-after on the servers too, and the fixture would shorten it.
    private static string SettingsWith(string[]? seeds) =>
        "akka.zab.system-name = orders\nakka.cluster { gossip-interval = 200ms, leader-actions-interval = 200ms }\n"
        + "akka.cluster.split-brain-resolver.stable-after = 20s\n"
        + (seeds is null
            ? ""
            : $"akka.cluster.seed-nodes = [{string.Join(", ", seeds.Select(seed => $"\"{seed}\""))}]");

    private async Task RestartServersAsync(string[]? seeds)
    {
        _servers.Settings = SettingsWith(seeds);
        for (var id = 1; id <= 3; id++)
        {
            await _servers.RestartAsync(id);
            await _application.VerifyAsync(servers: seeds is [] ? 3 - id : 3);
        }
    }
}
