using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Tests;

/// <summary><c>zab backup</c>, <c>zab verify</c> and <c>zab restore</c>, as an operator runs them.</summary>
[Trait("Tier", "System")]
public sealed class BackupCommandTests : IDisposable
{
    // A damaged backup is still a backup.
    private const string OldBackup = "ZabTree, truncated";

    private static readonly ZabClientOptions _options = new() { ConnectTimeout = Hang.Limit };

    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Of(1)[0];

    public BackupCommandTests()
    {
        Directory.CreateDirectory(Backups);
        File.WriteAllText(Target, OldBackup);
    }

    private string Backups => Path.Combine(_folder, "backups");

    private string Target => Path.Combine(Backups, "zab.backup");

    private string Servers => $"127.0.0.1:{_port}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_of_an_ensemble_that_lost_its_data_keeps_the_later_one()
    {
        var later = new Tree.ZnodeTree(Tree.ZnodeTree.Empty.State with { LastZxid = 0x500000001 });
        byte[] bytes = [.. Tree.SnapshotFile.Compress(later, DateTimeOffset.UnixEpoch).SelectMany(part => part)];
        await File.WriteAllBytesAsync(Target, bytes);
        await using var empty = await AdminServer.StartAsync("");
        string[] backup = ["backup", Target, "--servers", empty.Clients];

        Assert.Contains("warning", (await InProcessCommand.RunAsync(backup)).Errors);
        Assert.Empty((await InProcessCommand.RunAsync(backup)).Errors);
        Assert.Equal(bytes, await File.ReadAllBytesAsync($"{Target}.0x500000001"));

        // Another history can end at the same zxid.
        byte[] other = [.. SnapshotFile.Compress(later, DateTimeOffset.UnixEpoch.AddDays(1)).SelectMany(part => part)];
        await File.WriteAllBytesAsync(Target, other);
        var (_, _, warning) = await InProcessCommand.RunAsync(backup);
        Assert.Equal(bytes, await File.ReadAllBytesAsync($"{Target}.0x500000001"));
        Assert.Equal(other, await File.ReadAllBytesAsync($"{Target}.0x500000001.2"));
        Assert.Contains($"is now {Target}.0x500000001.2.", warning);
    }

    [Theory]
    [InlineData(0x500000001, true), InlineData(0x500000002, false), InlineData(0x600000001, false)]
    public void A_backup_that_is_one_transaction_later_is_kept(long replacement, bool isKept)
    {
        var old = new ZnodeTree(ZnodeTree.Empty.State with { LastZxid = 0x500000002 });
        File.WriteAllBytes(Target, [.. SnapshotFile.Compress(old, DateTimeOffset.UnixEpoch).SelectMany(part => part)]);
        using var target = new Cli.Backups.BackupTarget(Target);

        target.KeepIfLater(replacement);

        Assert.Equal(isKept, File.Exists($"{Target}.0x500000002"));
    }

    [Fact]
    public void A_device_is_refused_also_behind_a_link()
    {
        // Only a commit would replace the target, and no device has this name.
        var device = $"/dev/zab-test-{Guid.NewGuid():N}";
        var link = File.CreateSymbolicLink(Path.Combine(_folder, "link"), device).FullName;

        Assert.All([device, link], static path => Assert.Contains(
            "is a device",
            Assert.Throws<RefusedException>(() => new Cli.Backups.BackupTarget(path).Dispose()).Message));
    }

    [Theory]
    [InlineData("-", ExitCode.Usage, "must be the path of a file")]
    [InlineData("backups", ExitCode.Refused, "is a folder")]
    [InlineData("backups/new/", ExitCode.Refused, "is a folder")]
    [InlineData("backups/new/zab.backup", ExitCode.Refused, "Create it first")]
    [InlineData("socket", ExitCode.Refused, "is a socket")]
    public async Task A_path_that_cannot_be_a_file_is_refused(string name, int expected, string reason)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder, "socket")));

        var (exitCode, _, errors) = await InProcessCommand.RunAsync(
            "backup", name == "-" ? name : Path.Combine(_folder, name), "--servers", Servers);

        Assert.Equal(expected, exitCode);
        Assert.Contains(reason, errors);
        Assert.Equal(0, new FileInfo(Assert.Single(Directory.GetFiles(_folder))).Length);
        AssertUnchanged();
    }

    [Fact]
    public void A_link_stays_and_its_file_is_replaced()
    {
        var link = File.CreateSymbolicLink(Path.Combine(_folder, "link"), Target).FullName;

        using (var target = new BackupTarget(link))
        {
            target.Temporary.Write("new"u8);
            target.Commit();
        }

        Assert.Equal((Target, "new"), (new FileInfo(link).LinkTarget, File.ReadAllText(Target)));
    }

    [Fact]
    public void A_relative_link_in_a_linked_folder_leads_to_its_real_target()
    {
        var links = Directory.CreateDirectory(Path.Combine(Backups, "links")).FullName;
        File.CreateSymbolicLink(Path.Combine(links, "latest"), Path.GetRelativePath(links, Target));
        var linked = Directory.CreateSymbolicLink(Path.Combine(_folder, "linked"), links).FullName;

        using (var target = new BackupTarget(Path.Combine(linked, "latest")))
        {
            target.Temporary.Write("new"u8);
            target.Commit();
        }

        Assert.Equal("new", File.ReadAllText(Target));
    }

    [Fact]
    public void A_loop_of_links_is_refused()
    {
        var link = File.CreateSymbolicLink(Path.Combine(_folder, "link"), "link").FullName;

        Assert.Contains("loop", Assert.Throws<RefusedException>(() => new BackupTarget(link)).Message);
    }

    [ToolFact(Costs.SystemCalls.Strace)]
    public async Task The_file_is_synced_before_it_is_renamed_and_its_folder_afterwards()
    {
        await using var server = await AdminServer.StartAsync("");
        var trace = Path.Combine(_folder, "trace");

        await ZabProcess.CommandFor(["backup", Target, "--servers", server.Clients])
            .Under(Costs.SystemCalls.Strace, "-fy", "--seccomp-bpf", "-e", "trace=fsync,/^rename", "-o", trace)
            .OutputAsync();

        Assert.Matches(@"(?s)fsync\(\S+\.part>.*rename.*fsync\(\S+/backups>", await File.ReadAllTextAsync(trace));
    }

    [Fact]
    public async Task A_backup_replaces_the_old_file_only_if_it_succeeds_and_can_be_restored()
    {
        await using (var server = ZabProcess.Start(Line("server", "data")))
        {
            await using var client = await ZabClient.ConnectAsync(Servers, _options);
            await client.CreateAsync("/a", [1, 2, 3]);
            await client.SetAclAsync("/a", [new Acl(Permissions.Write, "world", "anyone")]);
            foreach (var login in (string[][])[[], ["--auth", "super:mistyped"]])
            {
                var refused = await InProcessCommand.RunAsync(["backup", Target, "--servers", Servers, .. login]);
                Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
                Assert.Contains("akka.zab.acl.super-digest", refused.Errors);
                Assert.Contains($"{Target} was not changed", refused.Errors);
                Assert.DoesNotContain("mistyped", refused.Errors);
                AssertUnchanged();
            }

            var saved = await ZabProcess.RunAsync("backup", Target, "--servers", Servers, "--auth", "super:secret", "--json");
            Assert.True(saved.ExitCode == 0, saved.Output);
            Assert.Equal(saved, await ZabProcess.RunAsync("verify", Target, "--json"));
            var summary = JsonNode.Parse(saved.Output)!;
            Assert.Equal((5, new FileInfo(Target).Length), ((int)summary["znodes"]!, (long)summary["bytes"]!));
            Assert.Equal([Target], Directory.GetFiles(Backups));
            if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Target));
        }

        var restored = await ZabProcess.RunAsync([.. Line("restore", "restored"), Target]);
        Assert.True(restored.ExitCode == 0, restored.Output);
        Assert.Contains("Restored 5 znodes", restored.Output);

        File.WriteAllBytes(Target, File.ReadAllBytes(Target)[..100]);
        var damaged = await InProcessCommand.RunAsync("verify", Target);
        Assert.Equal(1, damaged.ExitCode);
        Assert.Contains("it ends at byte 100", damaged.Errors);
    }

    [Fact]
    public async Task A_folder_is_restored_at_a_local_time_and_its_damage_fails_the_verification()
    {
        var noon = new DateTimeOffset(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);
        var server = Path.Combine(Backups, "server-2");
        using (var writer = new ArchiveFolderWriter(server))
        {
            writer.StartRun(ZnodeTree.Empty, noon);
            for (var i = 1; i <= 3; i++)
            {
                var batch = new BatchEncoder();
                batch.Add(new LoggedTxn(
                    new TxnHeader(Zxid.Of(1, (uint)i), noon.AddMinutes(i).ToUnixTimeMilliseconds(), 0, 0),
                    new CreateTxn($"/{i}", [], Acl.Open, 0, i)));
                writer.Append(batch.Finish());
            }
            writer.Flush();
        }

        var (exitCode, output) = await ZabProcess.CommandFor(
            [.. Line("restore", "restored"), Backups, "--at", "2026-07-01 14:02:30", "--json"])
            .With("TZ", "Etc/GMT-2").RunAsync();

        Assert.True(exitCode == 0, output);
        var result = JsonNode.Parse(output)!;
        Assert.Equal(
            (server, "0x100000002", "2026-07-01T14:02:00.000+02:00", "Etc/GMT-2 (UTC+02:00)"),
            ((string?)result["source"], (string?)result["zxid"], (string?)result["time"], (string?)result["zone"]));

        var segment = Directory.GetFiles(server, "*.segment", SearchOption.AllDirectories).Single();
        var bytes = File.ReadAllBytes(segment);
        bytes[^1] ^= 1;
        File.WriteAllBytes(segment, bytes);
        (exitCode, output) = await ZabProcess.RunAsync("verify", Backups);
        Assert.Equal(1, exitCode);
        Assert.Contains($"0x0 to 0x100000002  {server}", output);
        Assert.Contains($"{segment} is damaged", output);
    }

    [Fact]
    public async Task A_signal_leaves_the_old_file_and_no_temporary_one()
    {
        using var silent = new TcpListener(IPAddress.Loopback, _port);
        silent.Start();
        await using var backup = ZabProcess.Start("backup", Target, "--servers", Servers);
        using var connection = await silent.AcceptSocketAsync().WaitAsync(_options.ConnectTimeout);
        Assert.Equal(2, Directory.GetFiles(Backups).Length);

        backup.Terminate();

        Assert.Equal(1, await backup.ExitAsync());
        AssertUnchanged();
    }

    private void AssertUnchanged()
    {
        Assert.Equal([Target], Directory.GetFileSystemEntries(Backups));
        Assert.Equal(OldBackup, File.ReadAllText(Target));
    }

    private string[] Line(string command, string data)
    {
        var file = Path.Combine(_folder, "zab.conf");
        // The digest is that of super:secret.
        File.WriteAllText(file, $$"""
            akka.zab { acl.super-digest = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=", client-port { host = "127.0.0.1", port = {{_port}} } }
            """);
        return [command, "--config", file, "--data", Path.Combine(_folder, data)];
    }
}
