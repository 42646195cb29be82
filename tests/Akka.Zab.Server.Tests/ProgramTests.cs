using System.Diagnostics;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public class ProgramTests : IDisposable
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    readonly string _folder = Directory.CreateTempSubdirectory("zab-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    string Write(string hocon)
    {
        var file = Path.Combine(_folder, "zab.conf");
        File.WriteAllText(file, hocon);
        return file;
    }

    [Theory]
    [InlineData("")]
    [InlineData("nothing")]
    [InlineData("server")]
    [InlineData("dev --servers 0")]
    [InlineData("dev --servers three")]
    [InlineData("server --config x --set novalue")]
    public async Task A_command_line_that_makes_no_sense_ends_with_2(string line)
    {
        var (exitCode, output) = await ZabProcess.RunAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(2, exitCode);
        Assert.StartsWith("zab: ", output);
        Assert.DoesNotContain("   at ", output);
    }

    [Theory]
    [InlineData("--help", "dev")]
    [InlineData("server --help", "--config")]
    [InlineData("dev --help", "--client-port")]
    [InlineData("status --help", "--json")]
    public async Task Every_command_explains_itself(string line, string word)
    {
        var (exitCode, output) = await ZabProcess.RunAsync(line.Split(' '));
        Assert.Equal(0, exitCode);
        Assert.Contains(word, output);
    }

    async Task RefusedAsync(string expected, params string[] arguments)
    {
        var (exitCode, output) = await ZabProcess.RunAsync(arguments);
        Assert.Equal(1, exitCode);
        Assert.Contains(expected, output);
        Assert.DoesNotContain("   at ", output);
        Assert.Single(output.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => line.StartsWith("zab: "));
    }

    [Fact]
    public Task A_file_that_is_not_there_is_named()
        => RefusedAsync("There is no file /nowhere/zab.conf.", "server", "--config", "/nowhere/zab.conf");

    [Fact]
    public Task An_unknown_key_is_named()
        => RefusedAsync("akka.zab.tick-tme", "server", "--config", Write("akka.zab.tick-tme = 2s"), "--data", _folder);

    [Fact]
    public Task A_value_out_of_its_range_is_named_also_when_it_comes_from_the_command_line()
        => RefusedAsync(
            "akka.zab.tick-time", "server", "--config", Write(""), "--data", _folder, "--set", "akka.zab.tick-time=1h");

    [Fact]
    public Task Status_of_nobody_is_refused()
        => RefusedAsync("No server answers at 127.0.0.1:1.", "status", "--servers", "127.0.0.1:1");

    [Fact]
    public async Task A_taken_port_is_named()
    {
        using var taken = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;
        await RefusedAsync(
            $"127.0.0.1:{port} cannot be opened: it is taken.",
            "server", "--config", Write($"akka.zab.client-port {{ host = \"127.0.0.1\", port = {port} }}"),
            "--data", _folder, "--set", "akka.remote.dot-netty.tcp.port=0",
            "--set", "akka.remote.dot-netty.tcp.hostname=127.0.0.1");
    }

    [Fact]
    public async Task A_taken_port_of_the_actor_system_is_named()
    {
        using var taken = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;
        await RefusedAsync(
            $"The port 127.0.0.1:{port} of akka.remote.dot-netty.tcp is taken.",
            "server", "--config", Write("akka.zab.client-port { host = \"127.0.0.1\", port = 0 }"),
            "--data", _folder, "--set", $"akka.remote.dot-netty.tcp.port={port}",
            "--set", "akka.remote.dot-netty.tcp.hostname=127.0.0.1");
    }

    /// <summary>One for documentation, which no machine has.</summary>
    [Fact]
    public Task An_address_of_another_machine_is_named() => RefusedAsync(
        "akka.remote.dot-netty.tcp.hostname is 192.0.2.1, which is not an address of this machine.",
        "server", "--config", Write("akka.zab.client-port { host = \"127.0.0.1\", port = 0 }"),
        "--data", _folder, "--set", "akka.remote.dot-netty.tcp.port=0", "--set", "akka.remote.dot-netty.tcp.hostname=192.0.2.1");

    [Fact]
    public async Task The_version_names_the_commit_and_the_version_of_Akka_NET()
    {
        var (exitCode, output) = await ZabProcess.RunAsync("--version");
        Assert.Equal(0, exitCode);
        Assert.StartsWith(ProgramVersion.Own, output);
        Assert.Matches(@"^\d+\.\d+\.\d+(\+\w+)? on Akka\.NET 1\.\d+\.\d+\s*$", output);
        if (Path.Exists(Path.Combine(Repository.Folder, ".git"))) Assert.Matches(@"\+[\da-f]{40} ", output);
    }

    [Theory]
    [InlineData("TERM", "")]
    [InlineData("INT", "")]
    [InlineData("the end of input", "")]
    [InlineData("TERM", "akka.coordinated-shutdown.run-by-clr-shutdown-hook = on")]
    public async Task One_server_serves_alone_and_stops_cleanly(string how, string hocon)
    {
        await using var zab = ZabProcess.Start(
            "server", "--config", Write($$"""
                akka.zab.client-port { host = "127.0.0.1", port = 0 }
                {{hocon}}
                """),
            "--data", _folder,
            "--set", "akka.remote.dot-netty.tcp.port=0", "--set", "akka.remote.dot-netty.tcp.hostname=127.0.0.1");
        var line = await zab.LineAsync("ZooKeeper clients");
        Assert.Matches(@"^zab \d+\.\d+\.\d+\S*, server 1 of 1, on Akka\.NET 1\.", zab.Output);
        var port = int.Parse(line[(line.LastIndexOf(':') + 1)..]);
        using var client = new RawClient([port]);
        Assert.Equal(0, (await client.CreateAsync("/a", [1]))!.Error);
        Assert.Equal(0, (await client.GetAsync("/a"))!.Error);
        await client.CloseAsync();
        if (how is "TERM" or "INT")
            ZabProcess.Signal(zab.Id, how);
        else
            zab.EndInput();
        Assert.Equal(0, await zab.ExitAsync());
        Assert.DoesNotContain("zab: ", zab.Output);
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("the end of input")]
    public async Task A_server_that_gets_no_further_with_its_start_ends_when_it_is_asked_to(string how)
    {
        var config = Path.Combine(_folder, "pipe.conf");
        await new Command("/usr/bin/mkfifo", config).OutputAsync();
        await using var zab = ZabProcess.Start("server", "--config", config, "--data", _folder);
        // The pipe opens when the server opens its other end, and waits for a text that does not come.
        await using var pipe = await Task.Run(() => new FileStream(config, FileMode.Open, FileAccess.Write)).WaitAsync(_patience);
        if (how == "TERM") zab.Terminate();
        else zab.EndInput();
        Assert.Equal(0, await zab.ExitAsync());
    }

    [Fact]
    public async Task A_server_whose_output_nobody_reads_ends_when_it_is_asked_to()
    {
        await using var pipe = await OpenPipeAsync();
        await FillAsync(pipe);

        await using var zab = await StartWithOutputAsync(pipe, port: 0);
        zab.EndInput();
        Assert.Equal(0, await zab.ExitAsync());
    }

    [Fact]
    public async Task A_server_whose_output_nobody_reads_any_more_stops_in_good_order()
    {
        var port = FreePorts.One();
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var pipe = await OpenPipeAsync();
        await using var zab = await StartWithOutputAsync(pipe, port);
        using var output = new StreamReader(pipe);
        await ReadUntilAsync("session timeout");
        await FillAsync(pipe);

        zab.Terminate();

        // The port closes after the lead was handed over. A process that was ended from without could say nothing after that.
        var timeout = TimeSpan.FromSeconds(30);
        await Poll.UntilAsync(
            async () => await WordClient.AskAsync("127.0.0.1", port, "srvr", timeout, patience.Token) is null,
            TimeSpan.FromSeconds(60));
        await ReadUntilAsync("This server stops");
        Assert.Equal(0, await zab.ExitAsync());

        async Task ReadUntilAsync(string text)
        {
            while (!(await output.ReadLineAsync().WaitAsync(patience.Token))!.Contains(text, StringComparison.Ordinal))
            {
                // Other entries, and what has filled the pipe.
            }
        }
    }

    async Task<FileStream> OpenPipeAsync()
    {
        var output = Path.Combine(_folder, "output");
        await new Command("/usr/bin/mkfifo", output).OutputAsync();
        return new FileStream(output, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
    }

    static async Task FillAsync(FileStream pipe)
    {
        // It ends with an error when the pipe is full.
        await new Command("/bin/dd", "if=/dev/zero", $"of={pipe.Name}", "bs=1", "oflag=nonblock").RunAsync();
    }

    async Task<ZabProcess> StartWithOutputAsync(FileStream pipe, int port)
    {
        var config = Path.Combine(_folder, "zab.conf");
        await File.WriteAllTextAsync(config, $"akka.zab.client-port {{ host = \"127.0.0.1\", port = {port} }}");
        return ZabProcess.StartWithOutput(pipe.Name, "server", "--config", config, "--data", _folder);
    }
}
