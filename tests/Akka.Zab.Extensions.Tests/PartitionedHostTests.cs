using Akka.Actor;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A test cuts a whole host off, so that it cannot replace its sessions.</summary>
public sealed class PartitionedHostTests : IAsyncLifetime
{
    private static readonly ZabClientOptions Impatient = new() { ConnectTimeout = TimeSpan.FromMilliseconds(500) };

    private TestEnsemble _ensemble = null!;

    public async Task InitializeAsync() => _ensemble = await InMemoryEnsemble.StartAsync();

    public async Task DisposeAsync() => await _ensemble.DisposeAsync();

    [Theory, InlineData(""), InlineData("keyed")]
    public async Task The_hosts_client_opens_no_session_until_the_partition_is_healed(string name)
    {
        using IHost host = Build(name), other = Build(name);
        var clients = host.Services.GetRequiredKeyedService<ZabClientProvider>(name);
        var first = await clients.GetAsync();

        _ensemble.Partition(host.Services);
        _ensemble.Partition(host.Services);

        Assert.Equal(ConnectionState.Disconnected, first.State);
        first.Abandon();
        await first.Session.Ended.Task;
        var opening = clients.GetAsync().AsTask();
        await OneServer.UntilAsync(() => opening.IsCompleted || clients.Monitor.Failure is not null);
        await other.Services.GetRequiredKeyedService<IZabClientProvider>(name).GetAsync();
        Assert.False(opening.IsCompleted);
        _ensemble.Heal();
        await (await opening).CreateAsync("/healed", []);
    }

    [Fact]
    public async Task The_clients_of_its_actor_system_are_cut_off_too()
    {
        using var host = Build("");
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var first = await ZabClient.ConnectAsync(system);

        _ensemble.Partition(host.Services);

        Assert.Equal(ConnectionState.Disconnected, first.State);
        await Assert.ThrowsAsync<OperationTimeoutException>(
            () => ZabClient.ConnectAsync(system, ["akka.tcp://zab@127.0.0.1:1"], Impatient));
        _ensemble.Heal();
        await first.CreateAsync("/healed", []);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_host_of_another_ensemble_is_refused()
    {
        using var host = Build("");
        await using var other = await InMemoryEnsemble.StartAsync();

        Assert.Throws<ArgumentException>(() => other.Partition(host.Services));
    }

    private IHost Build(string name)
    {
        var builder = OneServer.Builder();
        builder.Services.AddKeyedZabClient(name);
        builder.Services.AddAkka("orders", static _ => { }).UseTestEnsemble(_ensemble, name);
        return builder.Build();
    }
}
