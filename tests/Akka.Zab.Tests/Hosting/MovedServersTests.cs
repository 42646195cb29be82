using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Tests.Hosting;

/// <summary>All servers got new addresses while the ensemble was down.</summary>
[Trait("Tier", "System")]
public class MovedServersTests() : EnsembleTestKit("reconfig = on")
{
    [Fact]
    public async Task Servers_find_each_other_by_their_settings_when_the_stored_addresses_are_outdated()
    {
        await Ensemble.StartAllAsync();
        var old = Ensemble.Ports.ToArray();
        await using (var client = await ZabClient.ConnectAsync(Outside, Addresses))
        {
            await client.CreateAsync("/before", []);
            var config = Encoding.UTF8.GetString((await client.GetDataAsync("/zookeeper/config")).Data!);
            Assert.All(old, port => Assert.Contains($":{port}:", config, StringComparison.Ordinal));
        }
        for (var id = 1; id <= 3; id++) await Ensemble.StopAsync(id);

        Ensemble.Move();
        await Ensemble.StartAllAsync();

        await using var again = await ZabClient.ConnectAsync(Outside, Addresses);
        Assert.NotNull(await again.ExistsAsync("/before"));
        await again.CreateAsync("/after", []);
    }
}
