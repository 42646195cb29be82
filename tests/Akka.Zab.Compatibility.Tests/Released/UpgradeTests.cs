using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Compatibility.Tests.Released;

/// <summary>The data of the first release, which does not record who may vote.</summary>
[Trait("Tier", "System")]
public class UpgradeTests
{
    private const string Many = "/first/many";

    [Fact]
    public async Task Data_of_the_first_release_starts_server_by_server_without_a_recovery_command()
    {
        await using var servers = new ServerProcesses();
        var data = await ReleasedData.UnpackAsync("96f58f4-ensemble.tar.br", servers.Folder);

        // No server's data records its voting eligibility.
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
