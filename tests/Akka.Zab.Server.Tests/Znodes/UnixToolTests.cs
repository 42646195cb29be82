namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>The data commands in a shell: values, pipes and outages.</summary>
[Trait("Tier", "System")]
public sealed class UnixToolTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private const string Linux = "/proc/self/cmdline";

    [ToolFact(Linux)]
    public async Task Set_without_a_value_changes_nothing()
    {
        await server.Client.CreateAsync("/kept", [1]);
        Assert.StartsWith("zab: The value is missing.", await server.RunAsync("echo piped | $ZAB set /kept", 2));
        Assert.Contains("too large for a znode", await server.RunAsync("$ZAB set /kept - </dev/zero", 1));
        // The runtime itself refuses to start without standard input.
        await server.RunAsync("! $ZAB set /kept - <&-");
        Assert.Equal(0, (await server.Client.GetDataAsync("/kept")).Stat.Version);
        await server.RunAsync("$ZAB set /kept ''");
        Assert.Empty((await server.Client.GetDataAsync("/kept")).Data ?? []);
    }

    [ToolFact(Linux)]
    public async Task Values_pass_through_unchanged()
    {
        // The path is one of the parser's aliases for --help.
        await server.RunAsync(@"$ZAB create /h $'@caf\xe9 \xef\xbf\xbd\r\n'");
        Assert.Equal([.. "@caf"u8, 0xe9, .. " \uFFFD\r\n"u8], (await server.Client.GetDataAsync("/h")).Data!);
        Assert.Equal(" 00 ff 0a", await server.RunAsync(@"printf '\0\377\n' | $ZAB set /h - && $ZAB get /h | od -An -tx1"));
        var created = await server.RunAsync("$ZAB create -sp /queue/n -server");
        Assert.Equal("/queue/n0000000000", created);
        Assert.Equal("-server"u8.ToArray(), (await server.Client.GetDataAsync(created)).Data);
    }

    [ToolFact(Linux)]
    public async Task A_watch_ends_quietly_when_its_reader_does_although_nothing_changes()
    {
        await server.Client.CreateAsync("/idle", []);
        Assert.Equal("created /idle", await server.RunAsync("set -o pipefail; $ZAB watch /idle | head -n 1"));
    }

    [ToolFact(Linux, "/dev/full")]
    public async Task Output_that_cannot_be_written_is_an_error()
        => Assert.Equal("zab: No space left on device.", await server.RunAsync("$ZAB ls / >/dev/full", 1));

    [ToolFact(Linux)]
    public async Task A_recursive_delete_checks_the_version()
    {
        await server.Client.CreateAsync("/versioned", []);
        await server.RunAsync("$ZAB delete -R --version-is 1 /versioned", 1);
        await server.RunAsync("$ZAB delete -R --version-is 0 /versioned");
    }

    [ToolFact(Linux)]
    public async Task A_watch_ends_with_a_reason_during_an_outage()
    {
        await using var proxy = FaultyProxy.Start(server.Address);
        await using var watch = ZabProcess.Start("watch", "/zookeeper", "--servers", $"127.0.0.1:{proxy.Port}");
        await watch.LineAsync("created /zookeeper");
        proxy.Become(Fault.Reset);
        Assert.Equal(1, await watch.ExitAsync());
        Assert.Contains("no server could be reached", watch.Output);
    }
}
