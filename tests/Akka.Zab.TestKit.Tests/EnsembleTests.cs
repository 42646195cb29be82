using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.TestKit.Tests;

public class EnsembleTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public async Task Every_server_has_what_was_written(int servers)
    {
        await using var ensemble = await TestEnsemble.StartAsync(servers);
        var data = new byte[900_000];
        new Random(1).NextBytes(data);
        await (await ensemble.ConnectAsync()).CreateAsync("/a", data);

        foreach (var id in ensemble.ServerIds)
        {
            await using var reader = await ZabClient.ConnectAsync(ensemble.ConnectionStringOf(id));
            await reader.SyncAsync();
            Assert.Equal(data, (await reader.GetDataAsync("/a")).Data);
        }
    }

    [Fact]
    public async Task Ensembles_in_parallel_share_nothing()
    {
        var ensembles = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => TestEnsemble.StartAsync()));

        foreach (var ensemble in ensembles)
        {
            await using var _ = ensemble;
            Assert.Equal("/a", (await (await ensemble.ConnectAsync()).CreateAsync("/a", [])).Path);
        }
    }

    [Fact]
    public async Task Four_letter_words_pass_the_proxy()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPEndPoint.Parse(ensemble.ConnectionString));

        await socket.GetStream().WriteAsync("ruok"u8.ToArray());

        Assert.Equal("imok", await new StreamReader(socket.GetStream()).ReadToEndAsync());
    }

    [Fact]
    public async Task Disposal_deletes_the_data_ends_the_clients_and_refuses_further_use()
    {
        var ensemble = await TestEnsemble.StartAsync(servers: 3);
        var client = await ensemble.ConnectAsync();
        var data = ensemble.SystemOf(1).Settings.Config.GetString("akka.zab.data-dir");
        Assert.True(Directory.Exists(data));

        await ensemble.DisposeAsync();
        await ensemble.DisposeAsync();

        Assert.False(Directory.Exists(Path.GetDirectoryName(data)));
        await Assert.ThrowsAsync<SessionExpiredException>(() => client.GetDataAsync("/"));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => ensemble.ConnectAsync());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => ensemble.RestartAsync(1));
        Assert.Throws<ObjectDisposedException>(() => ensemble.Disconnect(client));
        Assert.Throws<ObjectDisposedException>(ensemble.Heal);
    }

    [Theory]
    [InlineData("akka.zab.tick-tme = 1s", "tick-tme")]
    [InlineData("akka.zab.data-dir = here", "data-dir")]
    [InlineData("akka.zab.reconfig = on", "reconfig")]
    public async Task A_wrong_setting_is_named(string settings, string key) =>
        Assert.Contains(key, (await Assert.ThrowsAsync<ConfigurationException>(() => TestEnsemble.StartAsync(3, settings))).Message);

    [Fact]
    public async Task Misuse_gets_an_error_that_says_what_is_wrong()
    {
        await using var ensemble = await TestEnsemble.StartAsync(servers: 3);
        await using var other = await TestEnsemble.StartAsync();
        var foreign = await other.ConnectAsync();
        var closed = await ensemble.ConnectAsync();
        await closed.DisposeAsync();

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => TestEnsemble.StartAsync(0));
        await FailsAsync<ArgumentOutOfRangeException>("1 to 3", () => ensemble.StopAsync(4));
        await FailsAsync<ArgumentException>("another ensemble", () => ensemble.ExpireSessionAsync(foreign));
        await FailsAsync<InvalidOperationException>("already ended", () => ensemble.ExpireSessionAsync(closed));
        Assert.Throws<ArgumentException>(() => ensemble.LoseNextReply(foreign));
        Assert.Throws<ArgumentException>(() => ensemble.Disconnect(42));
        Assert.Throws<ArgumentException>(() => ensemble.Partition(1, 2, 3));
        await ensemble.StopAsync(1);
        await FailsAsync<InvalidOperationException>("RestartAsync(1)", () => ensemble.StopAsync(1));
        await ensemble.StopAsync(2);
        await FailsAsync<InvalidOperationException>("no leader", () => ensemble.KillLeaderAsync());
        await FailsAsync<InvalidOperationException>("no leader", () => ensemble.ConnectAsync());

        static async Task FailsAsync<T>(string text, Func<Task> call) where T : Exception =>
            Assert.Contains(text, (await Assert.ThrowsAsync<T>(call)).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_host_uses_the_ensemble_in_either_order_and_renews_an_expired_session(bool ensembleFirst)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var services = new ServiceCollection();
        if (ensembleFirst) services.UseTestEnsemble(ensemble);
        services.AddZabClient("not a connection string:x");
        if (!ensembleFirst) services.UseTestEnsemble(ensemble);
        await using var provider = services.BuildServiceProvider();
        var clients = provider.GetRequiredService<IZabClientProvider>();
        var first = await clients.GetAsync();

        await ensemble.ExpireSessionAsync(first);

        Assert.NotEqual(first.SessionId, (await clients.GetAsync()).SessionId);
    }
}
