using Akka.Event;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

public class DatabaseLossTests
{
    /// <summary>SQLite's primary and extended error codes.</summary>
    [Theory]
    [InlineData(13, 13, true)] // the disk is full
    [InlineData(10, 4874, true)] // it was full when the index of the write-ahead log was to grow
    [InlineData(5, 5, true)] // another connection writes
    [InlineData(10, 778, false)] // the disk is broken
    [InlineData(11, 11, false)] // the file is damaged
    public void A_full_disk_is_transient_and_a_broken_one_is_not(int code, int extended, bool isTransient)
    {
        var fault = new SqliteException("", code, extended);

        Assert.Equal(isTransient, DatabaseLoss.IsTransient(fault));
        Assert.Equal(isTransient, DatabaseLoss.IsTransient(new AggregateException(new InvalidOperationException("", fault))));
    }

    /// <summary>The database may have closed a pooled connection. That must not delay the write.</summary>
    [Fact]
    public void The_first_retry_is_immediate()
    {
        var tries = 0;

        var result = new DatabaseRetry(NoLogger.Instance, CancellationToken.None).RunAsync(
            () => tries++ > 0 ? Task.FromResult("done") : Task.FromException<string>(new IOException("closed")));

        Assert.True(result.IsCompletedSuccessfully);
    }
}
