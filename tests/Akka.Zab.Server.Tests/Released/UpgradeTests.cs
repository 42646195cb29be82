using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Seats;

namespace Akka.Zab.Server.Tests.Released;

/// <summary>Servers take the place of those of the first release, which they cannot talk to, one after the other.</summary>
[Collection("processes")]
public class UpgradeTests
{
    private const string Many = "/first/many";

    [Fact]
    public async Task Servers_of_the_first_release_are_replaced_in_turn_and_nobody_has_to_decide_anything()
    {
        await using var servers = new ThreeServers();
        var data = await ReleasedData.UnpackAsync("96f58f4-ensemble.tar.br", servers.Folder);

        // Server 3 is one of the first release still. Its data say nothing of votes, nor do those of the other two.
        servers.Start(1, 2);
        await servers.ServeAsync(1, 2);
        await using (var zab = await ZabClient.ConnectAsync(servers.ClientAddress(1))) await zab.CreateAsync("/upgraded", []);
        servers.Start(3);
        await servers.ServeAsync(3);

        for (var id = 1; id <= 3; id++)
        {
            await using var zab = await ZabClient.ConnectAsync(servers.ClientAddress(id));
            await zab.AddAuthAsync("digest", "super:secret"u8.ToArray());
            await zab.SyncAsync();
            Assert.NotNull(await zab.ExistsAsync("/upgraded"));
            Assert.Equal(JsonSerializer.Serialize(data.Tree[Many]), await ReleasedData.ShowAsync(zab, Many));
            Assert.Equal(
                data.Tree.Keys.Where(path => path.StartsWith(Many + "/", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
                (await zab.GetChildrenAsync(Many)).Names.Select(name => $"{Many}/{name}").Order(StringComparer.Ordinal));
        }
    }
}
