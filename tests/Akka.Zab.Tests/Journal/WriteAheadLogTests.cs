using System.Buffers.Binary;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

/// <summary>Logs that SQLite has written, with five transactions of several frames each.</summary>
public sealed class WriteAheadLogTests : IDisposable
{
    private const int HeaderBytes = 32;
    private const int FrameBytes = 24 + 4096;

    private readonly string folder = Directory.CreateTempSubdirectory("zab-wal-").FullName;
    private readonly SqliteConnection connection;

    public WriteAheadLogTests()
    {
        connection = new SqliteConnection($"{SqliteFile.Prepare(Database)};Pooling=False");
        connection.Open();
        Run("CREATE TABLE t (value BLOB)");
        for (var i = 0; i < 3; i++)
            Insert();
        LastTransaction = ReadLog().Length;
        Insert();
    }

    private string Database => Path.Combine(folder, "journal.db");

    private int LastTransaction { get; }

    public void Dispose()
    {
        connection.Dispose();
        DatabaseFolder.Delete(folder);
    }

    [Fact]
    public void A_flipped_bit_before_the_last_transaction_is_damage()
    {
        Assert.Null(Check(ReadLog()));
        for (var frame = 0; HeaderBytes + (frame * FrameBytes) < LastTransaction; frame++)
        {
            var log = ReadLog();
            log[HeaderBytes + (frame * FrameBytes) + 2000] ^= 1;
            Assert.Equal($"frame {frame + 1} of copy-wal is invalid, and committed transactions follow it", Check(log));
        }
    }

    [Fact]
    public void A_flipped_bit_in_the_header_is_damage()
    {
        for (var at = 0; at < HeaderBytes; at++)
        {
            var log = ReadLog();
            log[at] ^= 0x40;
            Assert.Equal("the header of copy-wal is invalid", Check(log));
        }
    }

    [Fact]
    public void A_last_transaction_that_is_torn_anywhere_is_no_damage()
    {
        var whole = ReadLog();
        Assert.True(whole.Length - LastTransaction >= 3 * FrameBytes);
        for (var sector = LastTransaction; sector < whole.Length; sector += 512)
        {
            Assert.Null(Check(whole[..sector]));
            var log = ReadLog();
            log.AsSpan(sector, Math.Min(512, log.Length - sector)).Clear();
            Assert.Null(Check(log));
        }
    }

    /// <summary>The headers of these frames begin 8 and 16 bytes before the end of a sector.</summary>
    [Theory]
    [InlineData(41), InlineData(62)]
    public void A_header_with_an_old_commit_mark_in_a_sector_that_was_not_written_is_no_damage(int frame)
    {
        var header = HeaderBytes + (frame * FrameBytes);
        Run("PRAGMA wal_checkpoint(TRUNCATE)");
        Run("INSERT INTO t VALUES (randomblob(400000))");
        var log = ReadLog();

        BinaryPrimitives.WriteUInt32BigEndian(log.AsSpan(header + 4), 7);

        Assert.Null(Check(log));
    }

    [Fact]
    public void Frames_from_before_a_checkpoint_are_no_damage()
    {
        Run("PRAGMA wal_checkpoint(RESTART)");
        Insert();

        Assert.Null(Check(ReadLog()));
    }

    [Fact]
    public void Frames_of_a_transaction_that_was_rolled_back_are_no_damage()
    {
        var before = ReadLog().Length;
        Run("PRAGMA cache_size = 2; BEGIN; INSERT INTO t VALUES (randomblob(200000)); ROLLBACK");
        Insert();

        Assert.True(ReadLog().Length > before + 100_000);
        Assert.Null(Check(ReadLog()));
    }

    [Fact]
    public void The_SQLite_that_ships_has_the_fix_for_resetting_the_log() =>
        Assert.True(Version.Parse(connection.ServerVersion) >= new Version(3, 51, 3), connection.ServerVersion);

    private void Insert() => Run("INSERT INTO t VALUES (randomblob(10000))");

    private void Run(string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    private byte[] ReadLog() => OpenFile.ReadAllBytes(WriteAheadLog.Of(Database));

    private string? Check(byte[] log)
    {
        var copy = Path.Combine(folder, "copy-wal");
        File.WriteAllBytes(copy, log);
        return WriteAheadLog.FindDamage(copy);
    }
}
