using Akka.Configuration;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests;

/// <summary>Where <c>zab dev</c> keeps its data, and where it refuses to.</summary>
[Trait("Tier", "System")]
public sealed class DevFoldersTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Fresh_deletes_nothing_while_a_server_runs()
    {
        var server = Path.Combine(_folder, "1");
        using (DataFolder.Open(server))
        {
            File.WriteAllText(Path.Combine(server, "zab.conf"), "kept");
            Directory.CreateDirectory(Path.Combine(_folder, "2"));
            File.WriteAllText(Path.Combine(_folder, "2", "zab.conf"), "kept, too");
            await RefusedAsync(
                $"zab: The folder {server} of akka.zab.data-dir is in use by another server. Nothing was deleted.", "--fresh");
            await RefusedAsync($"zab: The folder {server} of akka.zab.data-dir is in use by another server.");
        }
        Assert.Equal("kept", File.ReadAllText(Path.Combine(server, "zab.conf")));
        Assert.Equal("kept, too", File.ReadAllText(Path.Combine(_folder, "2", "zab.conf")));
    }

    [Fact]
    public async Task Fresh_deletes_nothing_if_a_setting_is_invalid()
    {
        var kept = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "1")).FullName, "zab.conf");
        File.WriteAllText(kept, "kept");
        await RefusedAsync("zab: --set akka.zab.tick-time:", "--fresh", "--set", "akka.zab.tick-time=1h");
        Assert.Equal("kept", File.ReadAllText(kept));
    }

    [Fact]
    public async Task Settings_that_somebody_else_has_written_are_not_replaced()
    {
        var kept = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "1")).FullName, "zab.conf");
        File.WriteAllText(kept, "kept");
        await RefusedAsync($"zab: {kept} exists, and is not a file of zab dev.");
        Assert.Equal("kept", File.ReadAllText(kept));
    }

    [Fact]
    public void The_folder_of_a_server_that_exited_is_cleared_except_for_its_lock_file()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "deeper", "still"));
        File.WriteAllText(Path.Combine(_folder, "journal.db"), "old");
        using (var folder = DataFolder.Open(_folder)) folder.Clear();
        Assert.Equal([Path.Combine(_folder, "lock")], Directory.GetFileSystemEntries(_folder));
    }

    [ToolFact("/bin/sh")]
    public void An_error_of_the_volume_is_not_blamed_on_another_server()
    {
        // A loop of links fails with the same type of exception as a read-only volume, which only root can mount.
        var link = File.CreateSymbolicLink(Path.Combine(_folder, DataFolder.LockFile), DataFolder.LockFile);
        var cause = Assert.Throws<IOException>(() => File.OpenWrite(link.FullName));

        var refusal = Assert.Throws<ConfigurationException>(() => DataFolder.Open(_folder));

        Assert.EndsWith($"cannot be written to: {cause.Message}", refusal.Message);
    }

    [Fact]
    public async Task A_data_folder_without_a_name_is_refused()
    {
        var (exitCode, output) = await ZabProcess.RunAsync("dev", "--data", "");
        Assert.Equal((1, "zab: --data needs the name of a folder."), (exitCode, output.Trim()));
    }

    [Fact]
    public Task A_log_that_cannot_be_written_is_named()
    {
        // A folder simulates a file without write permission, because root may write any file.
        var log = Directory.CreateDirectory(Path.Combine(_folder, "1", "server.log")).FullName;
        return RefusedAsync($"zab: Server 1 cannot keep its data in {_folder}/1: Access to the path '{log}' is denied.");
    }

    [Fact]
    public Task An_invalid_setting_is_reported_once() =>
        RefusedAsync("zab: --set akka.zab.tick-time: akka.zab.tick-time must be a time", "--set", "akka.zab.tick-time=1h");

    private async Task RefusedAsync(string sentence, params string[] more)
    {
        var (exitCode, output) = await ZabProcess.RunAsync([
            "dev", "--data", _folder, "--client-port", "28181", "--akka-port", "28051", .. more]);
        Assert.Equal(1, exitCode);
        Assert.StartsWith(sentence, Assert.Single(output.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
    }
}
