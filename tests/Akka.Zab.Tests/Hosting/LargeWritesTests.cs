using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Tests.Hosting;

/// <summary>Writes that exceed Akka.NET's default frame size.</summary>
[Collection(nameof(BulkData))]
[Trait("Tier", "System")]
public sealed class LargeWritesTests : IDisposable
{
    // With the short tick of other tests a leader times out after a second, which such writes can take on a busy machine.
    private readonly LocalEnsemble _ensemble = new("tick-time = 2s, client-port.max-request = 8MiB") { Frame = "128000b" };

    public void Dispose() => _ensemble.Dispose();

    [Fact]
    public async Task Every_server_takes_a_write_of_5_MB_and_has_it_after_a_restart()
    {
        await _ensemble.StartAllAsync();
        var data = new byte[5_000_000];
        new Random(1).NextBytes(data);
        foreach (var (id, server) in _ensemble.Servers)
        {
            await using var client = await ZabClient.ConnectAsync(server, []);
            // On a busy machine there may be a new election meanwhile.
            await client.CreateAsync($"/{id}", data, new CreateOptions { Protected = true });
        }

        await RestartAllAsync();
        foreach (var server in _ensemble.Servers.Values)
        {
            await using var client = await ZabClient.ConnectAsync(server, []);
            await client.SyncAsync();
            for (var id = 1; id <= 3; id++)
                Assert.Equal(data, (await client.GetDataAsync($"/{id}")).Data);
        }
    }

    [Fact]
    public async Task A_short_request_that_expands_to_40_MB_is_refused_and_every_server_keeps_serving()
    {
        await _ensemble.StartAllAsync();
        foreach (var (id, server) in _ensemble.Servers)
        {
            await using var client = await ZabClient.ConnectAsync(server, []);
            await client.AddAuthAsync("digest", Encoding.ASCII.GetBytes($"{new string('u', 50_000)}:password"));
            var creates = Enumerable.Range(0, 800)
                .Select(i => new Create($"/{id}-{i}", [], [new Acl(Permissions.All, "auth", "")]));
            var refused = await Assert.ThrowsAnyAsync<ZabException>(() => client.MultiAsync([.. creates]));
            Assert.Equal(ZabError.MarshallingError, refused.Error);
            await using var other = await ZabClient.ConnectAsync(server, []);
            await other.CreateAsync($"/{id}", []);
        }

        await RestartAllAsync();
    }

    private async Task RestartAllAsync()
    {
        for (var id = 1; id <= 3; id++) await _ensemble.StopAsync(id);
        await _ensemble.StartAllAsync();
    }
}
