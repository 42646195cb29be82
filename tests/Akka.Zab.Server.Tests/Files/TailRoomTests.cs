using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>The journal's tail on a real file system that is nearly full.</summary>
[Trait("Tier", "System")]
public sealed class TailRoomTests
{
    private const int RowBytes = 2 << 20;

    [ToolFact(LoopDisk.Mkfs, LoopDisk.LoopControl)]
    public void The_table_returns_its_space_to_a_nearly_full_disk()
    {
        if (!Environment.IsPrivilegedProcess) throw new MissingException("Loop devices need root.");
        using var files = new TestFolder();
        using var disk = LoopDisk.Create(Path.Combine(files.FullName, "disk"), mebibytes: 64);
        using var journal = new TailedJournal(disk.Folder);
        for (var i = 0; i < 4; i++) journal.Write(new byte[RowBytes]);
        journal.Tail.Empty(() => true);
        journal.Table.Checkpoint(SQLitePCL.raw.SQLITE_CHECKPOINT_TRUNCATE);

        LeaveFree(disk, 256 << 10);
        journal.Delete(2);
        journal.Write(new byte[RowBytes]);

        Assert.Equal(3, journal.Read().Count);
    }

    [ToolFact(LoopDisk.Mkfs, LoopDisk.LoopControl)]
    public void A_stop_leaves_the_last_room_to_the_next_start_and_needs_less_than_the_tail_takes()
    {
        if (!Environment.IsPrivilegedProcess) throw new MissingException("Loop devices need root.");
        using var files = new TestFolder();
        using var disk = LoopDisk.Create(Path.Combine(files.FullName, "disk"), mebibytes: 64);
        using var journal = new TailedJournal(disk.Folder);
        for (var i = 0; i < 10; i++) journal.Write(new byte[RowBytes]);

        LeaveFree(disk, 3 * RowBytes / 2);
        var refusal = Assert.Throws<SqliteException>(() => journal.Tail.Empty(() => true));
        Assert.True(DatabaseLoss.IsTransient(refusal));
        Assert.InRange(DiskSpace.Of(disk.Folder)!.Free, RowBytes, 2 * RowBytes);

        LeaveFree(disk, 8 * RowBytes);
        journal.Tail.Empty(() => true);
        Assert.Empty(TailedJournal.FilesIn(disk.Folder));
        Assert.Equal(10, journal.Read().Count);
    }

    private static void LeaveFree(LoopDisk disk, long bytes)
    {
        var filler = Path.Combine(disk.Folder, "filler");
        File.Delete(filler);
        new Command("sync", "-f", disk.Folder).Run();
        new Command("fallocate", "-l", $"{DiskSpace.Of(disk.Folder)!.Free - bytes}", filler).Run();
    }
}
