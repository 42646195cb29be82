using System.Net;
using System.Text;
using Akka.Zab.Admin.Commands;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

/// <summary>What the HTTP port builds from a request, or for its response, has a limit.</summary>
public sealed class RequestMemoryTests
{
    private static readonly string _numbers = string.Join(',', Enumerable.Repeat(1, 1_000_000));

    [Theory]
    [InlineData("""{"acl": [NUMBERS]}""", false)]
    [InlineData("""{"text": [NUMBERS]}""", false)]
    [InlineData("""{"acl": [{"permissions": "r", "scheme": "ip", "id": "::1", "note": [NUMBERS]}]}""", true)]
    public async Task A_body_of_many_small_values_is_parsed_in_place(string json, bool isValid)
    {
        using var body = new MemoryStream();
        body.Write(Encoding.UTF8.GetBytes(json.Replace("NUMBERS", _numbers, StringComparison.Ordinal)));
        body.Position = 0;
        var before = GC.GetAllocatedBytesForCurrentThread();

        var reading = ZnodeBody.ReadAsync(body, default);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 1 << 20);
        Assert.Equal(isValid ? null : typeof(FormatException), (await Record.ExceptionAsync(() => reading))?.GetType());
    }

    [Fact]
    public async Task A_long_ACL_after_a_byte_order_mark_is_accepted()
    {
        var entries = Enumerable.Repeat("""{"permissions": "r", "scheme": "ip", "id": "::1"}""", 20_000);
        using var body = new MemoryStream(Encoding.UTF8.GetBytes($"\ufeff{{\"acl\": [{string.Join(',', entries)}]}}"));

        Assert.Equal(20_000, (await ZnodeBody.ReadAsync(body, default)).Acl!.Count);
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"text": "a"} 1""")]
    [InlineData("""{"text": "a",""")]
    [InlineData("""{"acl": [{"permissions": "r", "scheme": "ip", "id": {"id": "::1"}}]}""")]
    public async Task An_incomplete_or_invalid_body_is_refused(string json)
    {
        using var body = new MemoryStream(Encoding.UTF8.GetBytes(json));

        await Assert.ThrowsAsync<FormatException>(() => ZnodeBody.ReadAsync(body, default));
    }

    [Fact]
    public void A_long_body_of_a_command_is_refused_without_being_parsed()
    {
        var body = $"{{\"percentage\": [{_numbers}]}}";
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(400, AdminCommands.Shed(body, null!).Status);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 1 << 20);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/_blazor/disconnect")]
    [Trait("Tier", "System")]
    public async Task The_console_refuses_a_large_form(string path)
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        using var form = new FormUrlEncodedContent([new("circuitId", new string('x', 20_000))]);

        using var response = await server.Http.PostAsync(path, form);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_list_of_watches_is_refused_above_a_sixteenth_of_the_memory()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.memory.available = 96MiB");
        await using var client = await ZabClient.ConnectAsync(server.System, []);
        await client.ExistsAsync("/a", watch: true);
        Assert.Contains("\"/a\"", (await server.AskAsync("/commands/watches")).Text, StringComparison.Ordinal);

        for (var i = 0; i < 7; i++) await client.ExistsAsync($"/{i}{new string('p', 950_000)}", watch: true);

        foreach (var command in (string[])["watches", "watches_by_path"])
            Assert.Equal(HttpStatusCode.InsufficientStorage, (await server.AskAsync($"/commands/{command}")).Status);
        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/commands/watch_summary")).Status);
    }
}
