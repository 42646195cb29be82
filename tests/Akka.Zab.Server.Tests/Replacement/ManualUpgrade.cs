namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>Runs the manual's upgrade script. Each host's <c>/opt</c> is a folder, and the test is systemd.</summary>
internal sealed class ManualUpgrade(ExampleServers servers, string example, string folder)
{
    private const string AllServers = "for id in 1 2 3;";

    /// <summary>Keeps all commands local. <c>systemctl</c> waits until the test has done what it printed.</summary>
    private const string StandIns = """
        exec 3<&0
        zab() { $ZAB "$@"; }
        ssh() { shift; "$@"; }
        sudo() { "$@"; }
        sh() { bash "$@"; }
        systemctl() { echo "systemctl $*"; read -r <&3; }
        export -f systemctl
        """;

    public string ProgramOf(int id) => $"{OptOf(id)}zab/zab.dll";

    /// <summary>Installs a release as <c>/opt/zab</c>, and the current program as <c>/opt/zab.new</c>.</summary>
    public async Task InstallAsync(int id, string released)
    {
        Directory.CreateDirectory(OptOf(id));
        await new Command("cp", "-al", Path.GetDirectoryName(released)!, $"{OptOf(id)}zab").OutputAsync();
        Directory.CreateSymbolicLink(
            $"{OptOf(id)}zab.new", Path.GetDirectoryName(Path.GetFullPath(ZabProcess.Program))!);
    }

    /// <summary>Runs the script's loop for one server.</summary>
    public async Task RunAsync(int id, Func<Task> whileDown)
    {
        var running = await File.ReadAllBytesAsync(ProgramOf(id));
        await using var shell = ZabProcess.StartScript(servers.Hosts, Script(id));

        Assert.Equal("systemctl stop zab", await shell.LineAsync("systemctl "));
        var installed = await File.ReadAllBytesAsync(ProgramOf(id));
        Assert.True(running.SequenceEqual(installed), "The script has replaced a running program.");
        await servers.ReplaceAsync(example, id, ProgramOf(id), async () =>
        {
            shell.Type("\n");
            Assert.Equal("systemctl start zab", await shell.LineAsync("systemctl "));
            await whileDown();
        });
        shell.Type("\n");
        Assert.True(await shell.ExitAsync() == 0, shell.Output);
    }

    private string Script(int id)
    {
        var loop = MarkdownPage.Read("src/docs/operate/upgrades.md").CodeBlocks.First();
        Assert.StartsWith(AllServers, loop);
        var exports = servers.Environment.Select(variable => $"export {variable.Key}='{variable.Value}'");
        var local = loop.Replace(AllServers, $"for id in {id};", StringComparison.Ordinal)
            .Replace("/opt/", OptOf(id), StringComparison.Ordinal)
            .Replace("/etc/zab/zab.conf", servers.Write(example, id), StringComparison.Ordinal);
        return string.Join('\n', [StandIns, .. exports, $"export ZAB_ID={id}", local]);
    }

    private string OptOf(int id) => $"{folder}/opt-{id}/";
}
