using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>Copies a server's block device under load, which leaves what a power failure would.</summary>
[Trait("Tier", "System")]
public sealed class PowerCutTests
{
    [ToolFact(LoopDisk.Mkfs, LoopDisk.LoopControl)]
    public async Task The_device_has_every_acknowledged_row_across_files_and_an_election()
    {
        if (!Environment.IsPrivilegedProcess) throw new MissingException("Loop devices need root.");
        await using var servers = new ServerProcesses();
        using var disk = LoopDisk.Create(Path.Combine(servers.Folder, "1"), mebibytes: 128);
        servers.Start(1, 2, 3);
        await servers.ServeAsync(1, 2, 3);

        await CutAcrossFilesAsync(servers, disk);
        await servers.SettledAsync();
        var leader = await servers.LeaderAsync();
        await servers.KillAsync(leader);
        servers.Start(leader);
        await servers.SettledAsync();
        await CutAsync(servers, disk);
        await CutAcrossFilesAsync(servers, disk);
    }

    /// <summary>Such a file has no WAL, so a commit is durable only once its rollback journal is deleted.</summary>
    [ToolFact(LoopDisk.Mkfs, LoopDisk.LoopControl)]
    public async Task A_journal_in_a_connection_string_has_its_last_acknowledged_row()
    {
        if (!Environment.IsPrivilegedProcess) throw new MissingException("Loop devices need root.");
        using var files = new TestFolder();
        using var disk = LoopDisk.Create(Path.Combine(files.FullName, "disk"), mebibytes: 32);
        var system = ActorSystem.Create("zab", $"""
            akka.loglevel = WARNING
            akka.zab.data-dir = "{files.FullName}/data"
            akka.zab.journal.connection-string = "Data Source={disk.Folder}/journal.db"
            """);
        await Zab.Get(system).WhenServingAsync();
        await using var client = await ZabClient.ConnectAsync(system, []);
        await client.CreateAsync("/last", []);

        using var copy = disk.CopyTo(Path.Combine(files.FullName, "copy"));
        await system.Terminate();

        using var journal = SqliteLibrary.CreateConnection($"Data Source={copy.Folder}/journal.db;Pooling=False");
        journal.Open();
        using var query = journal.CreateCommand();
        query.CommandText = "SELECT count(*) FROM journal WHERE instr(message, CAST('/last' AS BLOB))";
        Assert.Equal(1L, query.ExecuteScalar());
    }

    private static async Task CutAcrossFilesAsync(ServerProcesses servers, LoopDisk disk)
    {
        using var client = new RawClient([servers.Ports[0]]);
        await client.CreateAsync("/value", []);
        var newest = NewestFile(disk);
        foreach (var bytes in (int[])[128, 100_000, 128])
        {
            await WriteAsync(bytes);
            await Task.WhenAll(WriteAsync(bytes), CutAsync(servers, disk));
        }
        Assert.NotEqual(newest, NewestFile(disk));

        async Task WriteAsync(int bytes)
        {
            for (var i = 0; i < 40; i++) await client.SetAsync("/value", new byte[bytes]);
        }
    }

    private static async Task CutAsync(ServerProcesses servers, LoopDisk disk)
    {
        var process = servers[1].Id;
        ZabProcess.Signal(process, "STOP");
        MarkValue? acknowledged;
        LoopDisk copy;
        try
        {
            await Poll.ForAsync(
                () => new Command("ps", "-L", "-o", "state=", "-p", $"{process}").OutputAsync(),
                static states => states.All(state => state is 'T' or '\n'), Hang.Limit);
            acknowledged = HighWaterMark.Read(Path.Combine(disk.Folder, "high-water-mark"), 1);
            copy = disk.CopyTo(Path.Combine(servers.Folder, "copy"));
        }
        finally
        {
            ZabProcess.Signal(process, "CONT");
        }

        using var mounted = copy;
        var config = ConfigurationFactory.ParseString(servers.Hocon(1)).WithFallback(ZabSettings.Reference);
        var files = new DatabaseFiles($"{copy.Folder}/journal.db", $"{copy.Folder}/snapshots.db");
        Assert.True(acknowledged?.Row > 0);
        Assert.Null(new StorageCheck(ZabSettings.Read(config), config, files).Run(acknowledged));
    }

    private static long NewestFile(LoopDisk disk) => TailFile.List($"{disk.Folder}/journal.db")[^1];
}
