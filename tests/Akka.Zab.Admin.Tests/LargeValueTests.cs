using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public sealed class LargeValueTests
{
    [Fact]
    public async Task Without_a_set_limit_Akka_and_HTTP_take_more_than_the_client_port_with_one_warning()
    {
        await using var server = await AdminServer.StartAsync("akka.loglevel = WARNING");
        var system = server.Pages.System;
        using var log = Inbox.Create(system);
        system.EventStream.Subscribe(log.Receiver, typeof(Warning));
        await using var akka = await ZabClient.ConnectAsync(system, []);
        await using var wire = await ZabClient.ConnectAsync(server.Clients);

        await akka.CreateAsync("/a", new byte[4_190_000]);
        Assert.Equal(200, (await server.SendAsync("PUT /znodes/a", new { text = new string('x', 2_090_000) })).Status);
        await AssertRefusedAsync(akka, 4 << 20);
        await AssertRefusedAsync(wire, 1 << 20);

        log.Receiver.Tell("end");
        var warnings = new List<string>();
        while (await log.ReceiveAsync(Hang.Limit) is Warning warning) warnings.Add($"{warning.Message}");
        Assert.Single(warnings, static text => text.Contains("client-port.max-request"));
    }

    [Fact]
    public async Task A_limit_that_is_set_to_the_ports_default_applies_everywhere()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.client-port.max-request = 1048575b");
        await using var akka = await ZabClient.ConnectAsync(server.Pages.System, []);

        await AssertRefusedAsync(akka, 1 << 20);
        Assert.Equal(413, (await server.SendAsync("POST /znodes/a", new { text = new string('x', 1 << 20) })).Status);
    }

    private static async Task AssertRefusedAsync(ZabClient zab, int bytes)
    {
        var refusal = await Assert.ThrowsAnyAsync<ZabException>(() => zab.CreateAsync("/refused", new byte[bytes]));
        Assert.Equal(ZabError.MarshallingError, refusal.Error);
    }
}
