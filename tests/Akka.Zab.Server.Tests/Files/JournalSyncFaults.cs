using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql.Journal.Types;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>Fails each sync of the journal in turn. Runs in the process of <see cref="FailingDiskTests"/>.</summary>
internal sealed class JournalSyncFaults(ExtendedActorSystem system, string root)
{
    private const string Id = "zab-1";
    private const int AboveCheckpoint = 5 << 20;

    public static void Run(string root)
    {
        using var system = ActorSystem.Create("journal", "akka.loglevel = OFF");
        var faults = new JournalSyncFaults((ExtendedActorSystem)system, root);
        Assert.Equal(1, faults.FailEachSync(1, file => file.Write([Row(2)])));
        Assert.Equal(1, faults.FailEachSync(1, file => file.Write([Row(2), Row(3)])));
        Assert.Equal(1, faults.FailEachSync(1, file => file.MarkDeleted(Id, 1)));
        // A checkpoint also syncs the log and the database, and the next commit syncs the log's new header.
        Assert.Equal(3, faults.FailEachSync(1, file => file.Write([Row(2, AboveCheckpoint)])));
        Assert.Equal(2, faults.FailEachSync(AboveCheckpoint, file => file.MarkDeleted(Id, 1)));
        faults.StartBesideAReader();
    }

    private static JournalRow Row(long number, int bytes = 1) =>
        new() { PersistenceId = Id, SequenceNumber = number, Message = new byte[bytes], Manifest = "" };

    /// <summary>Returns the number of syncs in a change.</summary>
    private int FailEachSync(int bytesBefore, Action<JournalFile> change)
    {
        for (var position = 1; ; position++)
        {
            var path = Path.Combine(root, Path.GetRandomFileName());
            using var file = Open(path);
            file.Write([Row(1, bytesBefore)]);
            var faults = new FileFaults(FileCall.Sync, position);

            var failure = faults.Run(() => change(file));

            Assert.True(faults.WasInjected ? failure is SyncFailedException : failure is null, $"{failure}");
            if (!faults.WasInjected) return position - 1;
            AssertUnusable(file, path);
            AssertStartEmptiesLog(path);
        }
    }

    private static void AssertUnusable(JournalFile file, string path)
    {
        var (log, retry) = (OpenFile.ReadAllBytes(WriteAheadLog.Of(path)), new FileFaults(FileCall.Sync, 1));
        Assert.Null(retry.Run(() =>
        {
            Assert.Throws<SyncFailedException>(() => file.Write([Row(2)]));
            Assert.Throws<SyncFailedException>(() => file.DeleteBefore(Id, 1));
            Assert.Throws<SyncFailedException>(() => file.MarkDeleted(Id, 1));
            Assert.Throws<SyncFailedException>(() => file.Highest(Id));
            file.Dispose();
            ConnectionPool.Close(SqliteFile.ConnectionString(path));
        }));
        Assert.False(retry.WasInjected);
        Assert.True(log.AsSpan().SequenceEqual(OpenFile.ReadAllBytes(WriteAheadLog.Of(path))));
    }

    private void AssertStartEmptiesLog(string path)
    {
        Assert.Null(WriteAheadLog.FindDamage(WriteAheadLog.Of(path)));
        Assert.IsType<SyncFailedException>(new FileFaults(FileCall.Sync, 1).Run(() => Open(path)));
        using var file = Open(path);
        Assert.Equal(0, new FileInfo(WriteAheadLog.Of(path)).Length);
        Assert.InRange(file.Highest(Id), 1, 3);
        file.Write([Row(file.Highest(Id) + 1)]);
    }

    /// <summary>A backup tool prevents the checkpoint, so the start must write the log again.</summary>
    private void StartBesideAReader()
    {
        var path = Path.Combine(root, "read.db");
        using var reader = new SqliteConnection($"{SqliteFile.ConnectionString(path)};Pooling=False");
        using (var first = Open(path))
        {
            reader.Open();
            using var read = new SqliteCommand("BEGIN; SELECT count(*) FROM journal", reader);
            read.ExecuteScalar();
            first.Write([Row(1)]);
        }
        File.SetLastWriteTimeUtc(WriteAheadLog.Of(path), DateTime.UnixEpoch);

        using var file = Open(path);

        Assert.NotEqual(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(WriteAheadLog.Of(path)));
        file.Write([Row(2, AboveCheckpoint)]);
        Assert.Equal(2, file.Highest(Id));
        Assert.Null(WriteAheadLog.FindDamage(WriteAheadLog.Of(path)));
    }

    private JournalFile Open(string path)
    {
        var plugIn = ConfigurationFactory.ParseString($"connection-string = \"{SqliteFile.Prepare(path).Escaped()}\"")
            .WithFallback(ZabSettings.Reference.GetConfig("akka.zab.journal"));
        return new JournalFile(JournalRows.ConfigOf(plugIn), system, isExclusive: true);
    }
}
