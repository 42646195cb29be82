using Akka.Zab.Client;
using Akka.Zab.Tests.Hosting;

namespace Akka.Zab.Tests.Sessions;

/// <summary>A server with little memory has less in flight with each Akka client.</summary>
[Trait("Tier", "System")]
public sealed class ClientWindowTests() : EnsembleTestKit("memory.available = 160MiB, tick-time = 2s")
{
    [Fact]
    public async Task Clients_that_keep_to_the_servers_window_are_not_throttled()
    {
        await Ensemble.StartAllAsync();
        var data = new byte[500_000];

        // With the default window they would have 24 MB in flight; the server takes 10 MiB.
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async i =>
        {
            await using var client = await ZabClient.ConnectAsync(Outside, [Addresses.First()]);
            await client.CreateAsync($"/{i}", []);
            await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => client.SetDataAsync($"/{i}", data)));
            var reads = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => client.GetDataAsync($"/{i}")));
            Assert.All(reads, read => Assert.Equal((data.Length, 16), (read.Data!.Length, read.Stat.Version)));
        })).WaitAsync(2 * TestTimeout);
    }
}
