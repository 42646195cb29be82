using System.Buffers.Binary;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>Copies a server's block device under load, which leaves what a power failure would.</summary>
[Trait("Tier", "System")]
public sealed class PowerCutTests
{
    [ToolFact(LoopDisk.Mkfs, LoopDisk.LoopControl)]
    public async Task The_device_has_every_acknowledged_row_across_checkpoints_and_an_election()
    {
        if (!Environment.IsPrivilegedProcess) throw new MissingException("Loop devices need root.");
        await using var servers = new ServerProcesses();
        using var disk = LoopDisk.Create(Path.Combine(servers.Folder, "1"), mebibytes: 128);
        servers.Start(1, 2, 3);
        await servers.ServeAsync(1, 2, 3);

        await CutAcrossACheckpointAsync(servers, disk);
        await servers.SettledAsync();
        var leader = await servers.LeaderAsync();
        await servers.KillAsync(leader);
        servers.Start(leader);
        await servers.SettledAsync();
        await CutAsync(servers, disk);
        await CutAcrossACheckpointAsync(servers, disk);
    }

    private static async Task CutAcrossACheckpointAsync(ServerProcesses servers, LoopDisk disk)
    {
        using var client = new RawClient([servers.Ports[0]]);
        await client.CreateAsync("/value", []);
        var checkpoints = Checkpoints(disk);
        foreach (var bytes in (int[])[128, 100_000, 128])
        {
            await WriteAsync(bytes);
            await Task.WhenAll(WriteAsync(bytes), CutAsync(servers, disk));
        }
        Assert.NotEqual(checkpoints, Checkpoints(disk));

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

    private static int Checkpoints(LoopDisk disk) =>
        BinaryPrimitives.ReadInt32BigEndian(OpenFile.ReadAllBytes($"{disk.Folder}/journal.db-wal").AsSpan(12));
}
