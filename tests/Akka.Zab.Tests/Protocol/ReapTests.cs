using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>The leader deletes containers and znodes with a time to live when they are due.</summary>
public class ReapTests : LeaderTest
{
    [Fact]
    public void What_is_due_is_deleted_by_a_transaction_of_the_leaders_own()
    {
        Settings = Settings with { ReapInterval = Settings.Tick / 20, Rules = new TreeRules { TimeToLive = true } };
        Elect();
        Serve(1);
        OpenSession();
        Submit(
            Self, new Create("/c", null, Acl.Open, CreateMode.Container), Create("/c/child"), Create("/plain"),
            new Create("/t", null, Acl.Open, CreateMode.PersistentWithTtl) { TimeToLiveMs = 10 },
            new Create("/later", null, Acl.Open, CreateMode.PersistentWithTtl) { TimeToLiveMs = 3_600_000 });
        Commit();
        // As often as the setting says, not as often as the leader pings.
        Time.Advance(Settings.Tick / 20);
        Assert.Equal(["/t"], Deleted());
        Commit();

        Submit(Self, new Delete("/c/child"));
        Commit();
        Time.Advance(Settings.Tick / 20);
        Assert.Equal(["/c"], Deleted());
    }

    [Fact]
    public void Between_two_looks_nothing_is_deleted_and_without_the_option_there_is_no_time_to_live()
    {
        Elect();
        Serve(1);
        OpenSession();
        Submit(
            Self, new Create("/c", null, Acl.Open, CreateMode.Container), Create("/c/child"), new Delete("/c/child"),
            new Create("/t", null, Acl.Open, CreateMode.PersistentWithTtl) { TimeToLiveMs = 10 });
        var batch = Given<AppendBatch>().Batch;
        Assert.Equal(ZabError.Unimplemented, RefusalIn(batch));
        MakeDurable();
        Acknowledge(1, batch.LastZxid);
        Time.Advance(Settings.Tick / 2);
        Assert.False(Journal.HasMessages);
    }

    [Fact]
    public void A_full_round_is_soon_followed_by_the_next_and_then_the_interval_applies_again()
    {
        ServeWithEmptyContainers(25_000);

        Assert.Equal([0, 10_000, 10_000, 5_000], new[] { 4, 1, 1, 1 }.Select(DeletedAfter));

        Submit(Self, new Create("/c", null, Acl.Open, CreateMode.Container), Create("/c/x"), new Delete("/c/x"));
        Commit();
        Assert.Equal([0, 1], new[] { 2, 1 }.Select(DeletedAfter));
    }

    [Fact]
    public void A_stalled_journal_collects_no_deletions_and_waiting_writes_displace_none()
    {
        ServeWithEmptyContainers(25_000);
        Submit(Self, [.. Enumerable.Range(0, 20).Select(static i => Create($"/large{i}", 900_000))]);
        Submit(Self, [.. Enumerable.Range(0, 10_000).Select(static i => Create($"/small{i}"))]);
        var writes = Status().WaitingWrites;

        for (var second = 0; second < 15; second++)
            Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(writes + 10_000, Status().WaitingWrites);
        Assert.Equal([10_000, 10_000, 5_000], new[] { 0, 1, 1 }.Select(DeletedAfter));
    }

    private AppendBatch? appended;

    private void ServeWithEmptyContainers(int count)
    {
        // The probes send no heartbeats, so the ticks outlast the test.
        Settings = Settings with
        {
            Tick = TimeSpan.FromMinutes(1),
            ReapInterval = TimeSpan.FromSeconds(5),
            MaxNeverUsed = TimeSpan.FromSeconds(1),
        };
        Elect();
        Serve(1);
        Submit(Self, new OpenSession(Session, Secret, 3_600_000));
        Submit(Self, [.. Enumerable.Range(0, count).Select(i => Create($"/{i}") with { Mode = CreateMode.Container })]);
        DeletedAfter(0);
    }

    private int DeletedAfter(int seconds)
    {
        Time.Advance(TimeSpan.FromSeconds(seconds));
        var deleted = 0;
        while (Journal.HasMessages)
        {
            var batch = Given<AppendBatch>().Batch;
            deleted += TxnCodec.Decode(batch).Count(static txn => txn.Body is DeleteTxn);
            MakeDurable();
            Acknowledge(1, batch.LastZxid);
        }

        return deleted;
    }

    private void Commit()
    {
        var batch = appended ?? Given<AppendBatch>();
        appended = null;
        MakeDurable();
        Acknowledge(1, batch.Batch.LastZxid);
        Replica.ExpectMsg<CommitBatches>();
        Told(1);
    }

    private IEnumerable<string> Deleted()
    {
        appended = Given<AppendBatch>();
        return TxnCodec.Decode(appended.Batch).Select(txn => Assert.IsType<DeleteTxn>(txn.Body).Path);
    }
}
