using System.Text.RegularExpressions;

namespace Akka.Zab.Server.Tests;

/// <summary>systemd does not restart a server whose failure a restart cannot fix.</summary>
[Trait("Tier", "System")]
public sealed class PermanentFailureTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Unrepairable_damage_has_an_exit_code_that_the_unit_does_not_restart()
    {
        var unit = new ServiceUnit("server 1", "zab", ["zab"], "zab.env", 0).ToString();
        var notRestarted = Regex.Match(unit, "RestartPreventExitStatus=(.*)").Groups[1].Value.Split(' ').Select(int.Parse).ToArray();

        var codes = await Task.WhenAll(ExitCodeAsync("systemd", Path.Combine(_files.Folder, "notify")), ExitCodeAsync("shell", ""));

        Assert.Contains(codes[0], notRestarted);
        Assert.Equal(ExitCode.Refused, codes[1]);
        Assert.DoesNotContain(ExitCode.Refused, notRestarted);
    }

    private async Task<int> ExitCodeAsync(string name, string notifySocket)
    {
        var data = Path.GetDirectoryName(_files.Write($"{name}/journal.db", new string('x', 8192)))!;
        var config = _files.Write($"{name}.conf", "akka.zab.client-port { host = \"127.0.0.1\", port = 0 }");
        await using var zab = ZabProcess.StartWith(
            new Dictionary<string, string> { ["NOTIFY_SOCKET"] = notifySocket }, "server", "--config", config, "--data", data);
        var exitCode = await zab.ExitAsync();
        Assert.Contains($"zab: The data in {data} is damaged", zab.Output);
        return exitCode;
    }
}
