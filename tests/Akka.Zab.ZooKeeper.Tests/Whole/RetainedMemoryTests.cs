namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>A server limits what it keeps for clients that have left, or that do not read.</summary>
[Trait("Tier", "System")]
public sealed class RetainedMemoryTests
{
    private const string Memory = "akka.zab.memory.available = 32MiB";
    private const int MaxSessions = 8192, LongTimeoutMs = 3_600_000;

    [Theory, InlineData("off"), InlineData("on")]
    public async Task Abandoned_sessions_are_limited_and_an_open_one_can_still_be_resumed(string local)
    {
        await using var server = await OneServer.StartAsync(Memory, $"akka.zab.sessions.local = {local}");
        var first = await server.ConnectAsync(LongTimeoutMs);
        first.Dispose();
        var opened = 1;

        await Task.WhenAll(Enumerable.Range(0, 16).Select(async _ =>
        {
            while (Volatile.Read(ref opened) < 2 * MaxSessions && await TryAbandonSessionAsync(server))
                Interlocked.Increment(ref opened);
        }));

        Assert.InRange(opened, MaxSessions, MaxSessions + 32);
        using var resumed = new RawSession(await RawSession.DialAsync(server.Endpoint));
        await resumed.ConnectAsync(LongTimeoutMs, first.SessionId, first.Password);
        Assert.Equal(first.SessionId, resumed.SessionId);
    }

    [Fact]
    public async Task Stalled_lists_do_not_keep_many_versions_of_the_tree()
    {
        await using var server = await OneServer.StartAsync(Memory);
        var budget = Zab.Get(server.System).Outputs;
        using var writer = await server.ConnectAsync(LongTimeoutMs);
        using var oldest = await server.ConnectAsync(LongTimeoutMs);
        using var second = await server.ConnectAsync(LongTimeoutMs);
        await writer.CreateAsync("/a");
        for (var i = 0; i < 100; i++) await writer.CreateAsync($"/a/{i:D2000}");
        foreach (var reader in (RawSession[])[oldest, second])
        {
            var before = budget.Used;
            await reader.SendAsync(RequestType.MultiRead, ManyLists);
            await OneServer.UntilAsync(() => budget.Used > before);
        }

        var value = new byte[500_000];
        for (var i = 0; i < 20; i++) Assert.Equal(0, await writer.SetAsync("/a/" + new string('0', 2000), value));

        await Assert.ThrowsAnyAsync<IOException>(second.ReplyAsync);
        Assert.Equal(0, (await oldest.ReplyAsync()).Error);
        Assert.Equal(0, await writer.SetAsync("/a", []));
    }

    // One reply of 40 MB fits no socket buffer. With several replies, their batching would decide who is dropped.
    private static Frame ManyLists(Frame request)
    {
        for (var i = 0; i < 200; i++) request.Op(RequestType.GetChildren).String("/a").Bool(false);
        return request.Done();
    }

    private static async Task<bool> TryAbandonSessionAsync(OneServer server)
    {
        try
        {
            (await server.ConnectAsync(LongTimeoutMs)).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
