using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A host's client that names no servers uses those of the actor system.</summary>
[Collection(OneServerCollection.Name)]
public sealed class InheritedServersTests(OneServer server)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_client_uses_the_servers_and_chroot_of_WithZabClient(bool isAkkaFirst)
    {
        var root = await server.RootAsync();
        var builder = OneServer.Builder();
        if (isAkkaFirst) AddAkka();
        builder.Services.AddZabClient();
        if (!isAkkaFirst) AddAkka();
        using var host = builder.Build();
        await host.StartAsync();

        var zab = await host.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        await zab.CreateAsync("/a", []);

        await using var other = await ZabClient.ConnectAsync(root);
        Assert.NotNull(await other.ExistsAsync("/a"));
        await host.StopAsync();

        void AddAkka() => builder.Services.AddAkka("orders", akka => akka.WithZabClient(root));
    }

    [Fact]
    public void The_hosts_own_options_take_precedence()
    {
        var system = new ZabClientOptions { SessionTimeout = TimeSpan.FromSeconds(3), Chroot = "/system", Sasl = new("bob", "secret") };
        var merged = InheritedOptions.Merge(new ZabClientOptions { Chroot = "/host" }, system);
        Assert.Equal((system.SessionTimeout, "/host", system.Sasl), (merged.SessionTimeout, merged.Chroot, merged.Sasl));
    }
}
