using System.Net;
using System.Net.WebSockets;
using System.Text;

namespace Akka.Zab.Admin.Tests;

/// <summary>The number of open console pages, and the size of their messages, have a limit.</summary>
[Trait("Tier", "System")]
public sealed class PageLimitTests : IDisposable
{
    private readonly List<ClientWebSocket> _pages = [];

    public void Dispose() => _pages.ForEach(static page => page.Dispose());

    [Fact]
    public async Task A_message_above_64_KiB_closes_its_page()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        var page = await OpenAsync(server);

        Assert.True(await IsAnsweredAsync(page, length: 65_000));
        Assert.False(await IsAnsweredAsync(page, length: 66_000));
    }

    [Fact]
    public async Task A_page_beyond_the_limit_is_refused_until_another_closes()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.memory.available = 80MiB", hasPages: true);
        for (var i = 0; i < 20; i++) Assert.True(await IsAnsweredAsync(await OpenAsync(server)));

        Assert.False(await IsAnsweredAsync(await OpenAsync(server)));
        var (status, text) = await server.AskAsync("/tree");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("20 open console pages", text, StringComparison.Ordinal);
        Assert.True(await IsAnsweredAsync(_pages[0]));

        _pages[0].Abort();
        await Poll.UntilAsync(async () => (await server.AskAsync("/tree")).Status == HttpStatusCode.OK, Hang.Limit);
        Assert.True(await IsAnsweredAsync(await OpenAsync(server)));
        _pages.ForEach(static page => page.Abort());
    }

    private async Task<ClientWebSocket> OpenAsync(AdminServer server)
    {
        var page = new ClientWebSocket();
        _pages.Add(page);
        await page.ConnectAsync(new Uri($"ws://{server.Address.Authority}/_blazor"), default).WaitAsync(Hang.Limit);
        var handshake = "{\"protocol\":\"blazorpack\",\"version\":1}\u001e"u8.ToArray();
        await page.SendAsync(handshake, WebSocketMessageType.Binary, true, default);
        return page;
    }

    /// <summary>Calls a method that does not exist, whose error repeats its name. False if the page closes.</summary>
    private static async Task<bool> IsAnsweredAsync(ClientWebSocket page, int length = 1)
    {
        // MessagePack: an invocation without headers, with the id "1" and one string as its argument.
        byte[] call =
        [
            0x95, 1, 0x80, 0xa1, .. "1"u8, 0xa7, .. "Missing"u8, 0x91,
            0xdb, .. BitConverter.GetBytes(IPAddress.HostToNetworkOrder(length)), .. new byte[length],
        ];
        using var message = new MemoryStream();
        using var writer = new BinaryWriter(message);
        writer.Write7BitEncodedInt(call.Length);
        writer.Write(call);
        var buffer = new byte[4096];
        try
        {
            await page.SendAsync(message.ToArray(), WebSocketMessageType.Binary, true, default);
            while (await page.ReceiveAsync(buffer, default).WaitAsync(Hang.Limit) is { CloseStatus: null } received)
            {
                if (Encoding.ASCII.GetString(buffer, 0, received.Count).Contains("Missing", StringComparison.Ordinal))
                    return true;
            }
            return false;
        }
        catch (WebSocketException)
        {
            return false;
        }
    }
}
