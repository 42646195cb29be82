using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

/// <summary>Clients that stop reading, on a server whose responses may hold twice 8 MiB.</summary>
[Trait("Tier", "System")]
public sealed class SlowClientTests
{
    private const int Readers = 24;

    [Theory]
    [InlineData("/znodes/value", false, false)]
    [InlineData("/znodes/value", true, true)]
    [InlineData("/znodes/list?children&limit=2000", false, true)]
    [InlineData("/znodes/list?children&since=0", false, true)]
    [InlineData("/znodes/list?history&recursive", false, true)]
    [InlineData("/znodes/value?diff&from=ZXID", false, true)]
    [InlineData("/commands/dump", false, true)]
    public async Task Stalled_readers_are_dropped_only_if_they_hold_too_much(string url, bool replaces, bool drops)
    {
        await using var server = await AdminServer.StartAsync("akka.zab.memory.available = 64MiB");
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var log = Inbox.Create(server.System);
        server.System.EventStream.Subscribe(log.Receiver, typeof(Warning));
        // Escaping makes each response 6 MB long, which is more than the kernel buffers.
        var value = Enumerable.Repeat((byte)'<', 1_000_000).ToArray();
        var first = await zab.CreateAsync("/list", []);
        await zab.CreateAsync("/value", value);
        await Task.WhenAll(Enumerable.Range(0, 100).Select(
            i => zab.CreateAsync($"/list/{i}{new string('<', 10_000)}", [], CreateMode.Ephemeral)));
        url = url.Replace("ZXID", $"0x{first.Stat.CreatedZxid:x}");
        using var slow = server.Client(new SocketsHttpHandler { ConnectCallback = ConnectWithSmallBufferAsync });

        var stalled = new List<HttpResponseMessage>();
        for (var i = 0; i < Readers; i++)
        {
            if (replaces) await zab.SetDataAsync("/value", value);
            stalled.Add(await slow.GetAsync(url, HttpCompletionOption.ResponseHeadersRead));
        }
        var (status, text) = await server.AskAsync(url);

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.InRange(text.Length, 6_000_000, 7_000_000);
        Assert.IsType<JsonObject>(JsonNode.Parse(text));
        var complete = (await Task.WhenAll(stalled.Select(IsCompleteAsync))).Count(static isComplete => isComplete);
        if (drops) Assert.InRange(complete, 0, 16);
        else Assert.Equal(Readers, complete);
        if (drops) log.ReceiveWhere(static line => $"{line}".Contains("is closed during its response"), Hang.Limit);
    }

    [Fact]
    public async Task The_longest_request_line_and_headers_fit_the_read_buffer_beside_a_large_body()
    {
        await using var server = await AdminServer.StartAsync();
        var (path, text) = ($"/znodes/{new string('p', 8100)}", new string('x', 500_000));

        var created = await server.SendAsync($"POST {path}", new { text }, ("X-Padding", new string('h', 32_500)));

        Assert.Equal(201, created.Status);
        Assert.Equal(text, (string?)JsonNode.Parse((await server.AskAsync(path)).Text)!["text"]);
    }

    private static async ValueTask<Stream> ConnectWithSmallBufferAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 128 << 10 };
        await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static async Task<bool> IsCompleteAsync(HttpResponseMessage response)
    {
        using (response)
        {
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            try
            {
                await response.Content.CopyToAsync(Stream.Null);
                return true;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }
}
