using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;
using static Akka.Zab.Testing.TailedJournal;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>Fails each sync and write of the journal in turn. Runs in the process of <see cref="FailingDiskTests"/>.</summary>
internal sealed class JournalSyncFaults(string root)
{
    private static readonly byte[] Full = new byte[FileBytes], Small = [1];

    public static void Run(string root)
    {
        var faults = new JournalSyncFaults(root);
        Assert.Equal(1, faults.FailEach([Small], journal => journal.Write(Small)));
        Assert.Equal(1, faults.FailEach([Small], journal => journal.Write(Small, Small)));
        // A new file, its name and the marker come before the commit.
        Assert.Equal(4, faults.FailEach([Small, Full, Full], journal => journal.Write(Small)));
        Assert.InRange(faults.FailEach([], journal => journal.Write(Small)), 5, 8);
        Assert.InRange(faults.FailEach([Full, Full, Small], journal => journal.Delete(2)), 2, 4);
        Assert.InRange(faults.FailEach([Full, Full, Small], journal => journal.Tail.Empty(() => true)), 5, 7);
        faults.StartWritesTheLastCommitAgain();
        faults.StartBesideAReader();
    }

    /// <summary>Returns the number of syncs in a change.</summary>
    private int FailEach(byte[][] before, Action<TailedJournal> change)
    {
        using var undisturbed = Open(before);
        change(undisturbed);
        for (var position = 1; FillsDisk(position, before, change, undisturbed.Read()); position++)
            continue;
        for (var position = 1; ; position++)
        {
            using var journal = Open(before);
            var faults = new FileFaults(FileCall.Sync, position);

            var failure = faults.Run(() => change(journal));

            Assert.True(faults.WasInjected ? failure is SyncFailedException : failure is null, $"{position}: {failure}");
            if (!faults.WasInjected) return position - 1;
            AssertUnusable(journal);
            AssertStarts(journal.Folder, before);
        }
    }

    /// <summary>A full disk loses nothing, and the change succeeds once there is room. False after the last write.</summary>
    private bool FillsDisk(int position, byte[][] before, Action<TailedJournal> change, List<byte[]> expected)
    {
        using var journal = Open(before);
        var faults = new FileFaults(FileCall.Write, position, FileFaults.ENOSPC);

        if (faults.Run(() => change(journal)) is { } failure)
        {
            Assert.True(failure is SqliteException && DatabaseLoss.IsTransient(failure), $"{position}: {failure}");
            AssertStarts(journal.CopyTo(NewFolder()), before);
            change(journal);
        }

        var found = Verify(journal.CopyTo(NewFolder()));
        Assert.Null(found.Damage);
        Assert.Equal(expected, found.Messages);
        return faults.WasInjected;
    }

    private static void AssertUnusable(TailedJournal journal)
    {
        var (files, retry) = (FilesIn(journal.Folder), new FileFaults(FileCall.Sync, 1));
        Assert.Null(retry.Run(() =>
        {
            Assert.Throws<SyncFailedException>(() => journal.Tail.Write([Row(2, Small)]));
            Assert.Throws<SyncFailedException>(() => journal.Tail.DeleteBefore(Id, 1));
            Assert.Throws<SyncFailedException>(() => journal.Tail.MarkDeleted(Id, 1));
            Assert.Throws<SyncFailedException>(() => journal.Tail.Highest(Id));
            Assert.Throws<SyncFailedException>(() => journal.Tail.Empty(() => true));
        }));
        Assert.False(retry.WasInjected);
        Assert.Equal(files, FilesIn(journal.Folder));
        journal.Dispose();
    }

    private static void AssertStarts(string folder, byte[][] acknowledged)
    {
        var log = WriteAheadLog.Of(DatabaseIn(folder));
        Assert.Null(WriteAheadLog.FindDamage(log) ?? Verify(folder).Damage);
        using var journal = new TailedJournal(folder);
        Assert.Equal(0, new FileInfo(log).Length);
        Assert.InRange(journal.Last, acknowledged.Length, acknowledged.Length + 2);
        Assert.Equal(acknowledged.TakeLast(1), journal.Read(1, acknowledged.Length).TakeLast(1));
        journal.Write(Small);
    }

    /// <summary>After a failed sync, only a new write makes the kernel store the page.</summary>
    private void StartWritesTheLastCommitAgain()
    {
        using var journal = Open([Small]);
        journal.Dispose();
        new TailedJournal(journal.Folder).Dispose();
        var file = FilesIn(journal.Folder).Single();
        var calls = new[] { FileCall.Write, FileCall.Sync }.Select(call => Enumerable.Range(1, 20).Any(position =>
            new FileFaults(call, position).Run(() => new TailedJournal(journal.Folder).Dispose()) is IOException e
            && e.Message.Contains(Path.GetFileName(file), StringComparison.Ordinal)));

        Assert.Equal([true, true], calls);
    }

    /// <summary>A backup tool prevents the checkpoints.</summary>
    private void StartBesideAReader()
    {
        using var first = Open([]);
        using var reader = new SqliteConnection($"Data Source={DatabaseIn(first.Folder)};Pooling=False");
        reader.Open();
        using var read = new SqliteCommand("BEGIN; SELECT count(*) FROM journal", reader);
        read.ExecuteScalar();
        first.Write(Full);
        first.Dispose();

        using var journal = new TailedJournal(first.Folder);

        journal.Write(Small);
        journal.Tail.Empty(() => true);
        Assert.Equal([Full, Small], journal.Read());
    }

    private string NewFolder() => Path.Combine(root, Path.GetRandomFileName());

    private TailedJournal Open(byte[][] commits)
    {
        var journal = new TailedJournal(NewFolder());
        Array.ForEach(commits, message => journal.Write(message));
        return journal;
    }
}
