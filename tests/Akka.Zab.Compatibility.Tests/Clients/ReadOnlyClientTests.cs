using System.Diagnostics;
using System.Text;

namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>
/// Clients that accept to read only, against three processes of which two are killed. Such a scenario says "revive" when one
/// of them is to come back, and "scenario done" at its end.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReadOnlyClientTests : IAsyncLifetime
{
    const string Java = "/usr/bin/java";
    const string Javac = "/usr/bin/javac";
    const string Jars = "/usr/share/java/";
    const string ZooKeeperJar = Jars + "zookeeper.jar";
    const string NoLogJar = Jars + "slf4j-nop.jar";
    const string Python = "/usr/bin/python3";
    const string Kazoo = "/usr/lib/python3/dist-packages/kazoo/client.py";

    readonly TestFolder _folder = new();
    readonly int[] _ports = FreePorts.Of(6);
    readonly ZabProcess?[] _servers = new ZabProcess?[3];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var server in _servers)
            if (server is not null) await server.DisposeAsync();
        _folder.Dispose();
    }

    [ToolFact(Python, Kazoo)]
    public Task Kazoo_reads_from_the_last_server_and_goes_on_when_another_is_back()
        => RunScenarioAsync(Python, ScenarioRunner.File("readonly.py"), Hosts);

    [ToolFact(Java, Javac, ZooKeeperJar)]
    public async Task ZooKeepers_client_for_Java_reads_from_the_last_server_and_goes_on_when_another_is_back()
    {
        var path = string.Join(':', _folder, NoLogJar, ZooKeeperJar);
        var (exitCode, output) = await ScenarioRunner.ToolAsync(
            Javac, "-d", _folder, "-cp", path, ScenarioRunner.File("Talk.java"), ScenarioRunner.File("ReadOnlyScenario.java"));
        Assert.True(exitCode == 0, output);
        await RunScenarioAsync(Java, "-Xmx256m", "-cp", path, "ReadOnlyScenario", Hosts);
    }

    string Hosts => string.Join(',', _ports[..3].Select(port => $"127.0.0.1:{port}"));

    async Task RunScenarioAsync(string program, params string[] arguments)
    {
        for (var id = 1; id <= 3; id++) Start(id);
        using (var writer = new RawClient(_ports[..3]))
        {
            RawReply? created = null;
            while (created is not { Error: 0 or -110 }) created = await writer.CreateAsync("/scenario", "here"u8.ToArray());
            await EveryoneHasAsync("/scenario");
            await writer.CloseAsync();
        }
        foreach (var id in (int[])[2, 3]) ZabProcess.Signal(_servers[id - 1]!.Id, "KILL");
        using var patience = new CancellationTokenSource(Hang.Limit);
        while (await WordAsync("isro") != "ro") patience.Token.ThrowIfCancellationRequested();

        var output = new StringBuilder();
        using var process = new Command([program, .. arguments]).Start();
        process.ErrorDataReceived += (_, line) => { lock (output) output.AppendLine(line.Data); };
        process.BeginErrorReadLine();
        try
        {
            while (await process.StandardOutput.ReadLineAsync(patience.Token) is { } line)
            {
                lock (output) output.AppendLine(line);
                if (line != "revive") continue;
                Assert.Contains("Mode: read-only", await WordAsync("srvr"));
                Start(2);
            }
            await process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            lock (output) Assert.Fail($"The scenario did not end.\n{output}");
        }
        lock (output)
            Assert.True(process.ExitCode == 0 && output.ToString().Contains("scenario done"), output.ToString());
        Assert.Equal("rw", await WordAsync("isro"));
    }

    /// <summary>The server that stays knows of it, too, and knows that it is committed.</summary>
    async Task EveryoneHasAsync(string path)
    {
        foreach (var port in _ports[..3])
        {
            using var reader = new RawClient([port]);
            Assert.Equal(0, (await reader.SyncAsync())!.Error);
            Assert.Equal(0, (await reader.GetAsync(path))!.Error);
        }
    }

    async Task<string> WordAsync(string word)
        => await WordClient.AskAsync("127.0.0.1", _ports[0], word, Hang.Limit, CancellationToken.None) ?? "";

    void Start(int id)
    {
        var config = Path.Combine(_folder, $"{id}.conf");
        File.WriteAllText(config, $$"""
            {{new MemberList(_ports[3..]).Hocon}}
            akka.loglevel = INFO
            akka.zab {
              server-id = {{id}}
              client-port { host = "127.0.0.1", port = {{_ports[id - 1]}} }
              read-only-mode = on
            }
            """);
        _servers[id - 1] = ZabProcess.Start("server", "--config", config, "--data", Path.Combine(_folder, $"{id}"));
    }
}
