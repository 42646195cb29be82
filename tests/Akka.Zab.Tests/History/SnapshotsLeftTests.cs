using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;
using Akka.TestKit;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tests.Tree;
using Akka.Zab.Tree;
using static Akka.Zab.Tests.Protocol.Batches;

namespace Akka.Zab.Tests.History;

/// <summary>Snapshots are large, so the store must keep none that the journal does not refer to.</summary>
public sealed class SnapshotsLeftTests : ActorTest
{
    private readonly TestProbe replica;
    private readonly TestProbe supervisor;
    private readonly HistorySettings settings = HistorySettings.Default with
    {
        KeepJournalBytes = 0,
        SnapshotAfterTxns = 1,
        KeepSnapshots = 2,
        SnapshotRetry = TimeSpan.FromMilliseconds(50),
    };

    private IActorRef history = ActorRefs.Nobody;

    public SnapshotsLeftTests()
        : base($$"""
            akka.loglevel = OFF
            akka.zab.journal.class = "{{typeof(SlowJournal).AssemblyQualifiedName}}"
            akka.zab.snapshots.class = "{{typeof(StubbornStore).AssemblyQualifiedName}}"
            """)
    {
        replica = CreateTestProbe("replica");
        supervisor = CreateTestProbe("supervisor");
    }

    /// <summary>The server stops after the newest snapshot's row is durable, and before the oldest snapshot is deleted.</summary>
    [Fact]
    public void Leftover_snapshots_are_deleted_at_the_next_start()
    {
        Start();
        TakeSnapshots(1, 4);
        AwaitAssert(() => Assert.Equal([false, false, true, true], Exist(1, 2, 3, 4)));
        Ask(new SaveSnapshot(new SnapshotMetadata("zab-1-snapshot-2", 1, DateTime.UtcNow), new SnapshotPart(new byte[9])));
        Assert.Equal([true], Exist(2));

        Restart();

        AwaitAssert(() => Assert.Equal([false, false, true, true], Exist(1, 2, 3, 4)));
    }

    [Fact]
    public void A_failed_deletion_is_retried()
    {
        Start();
        TakeSnapshots(1, 2);
        StubbornStore.Refusals = 3;

        TakeSnapshots(3, 3);

        AwaitAssert(() => Assert.Equal([false, true, true], Exist(1, 2, 3)));
        Assert.Equal(0, StubbornStore.Refusals);
    }

    /// <summary>Snapshots of one number are deleted together, once none of them is retained.</summary>
    [Fact]
    public void Snapshots_that_share_parts_stay_until_none_of_them_is_kept()
    {
        var edits = OfSeveralParts();
        Start();
        Establish();
        var first = (uint)edits.Tree.LastZxid;
        TakeSnapshot(first, edits.Tree);
        TakeSnapshot(first + 1, Changed());
        Assert.Equal([true, false], Exist(1, 2));
        Assert.Equal(edits.Tree.Digest(), Restart().Digest());
        Assert.Equal([true, false], Exist(1, 2));

        // After a restart, a snapshot shares no parts with earlier ones.
        TakeSnapshot(first + 2, Changed());
        Assert.Equal([true, true], Exist(1, 2));
        TakeSnapshot(first + 3, Changed());
        AwaitAssert(() => Assert.Equal([false, true, false], Exist(1, 2, 3)));
        for (var i = 4u; !Exist(3)[0]; i++)
            TakeSnapshot(first + i, Changed());
        Assert.Equal([true, true], Exist(2, 3));
        Assert.Equal(edits.Tree.Digest(), Restart().Digest());

        ZnodeTree Changed()
        {
            edits.Ask(new Client.SetData("/large0", new byte[700_000]));
            return edits.Tree;
        }
    }

    /// <summary>Simulates a disk that fills up: the journal row of one snapshot is pending, and the next snapshot fails.</summary>
    [Fact]
    public async Task A_failed_snapshot_does_not_delete_one_whose_journal_row_is_pending()
    {
        var edits = OfSeveralParts();
        var tree = edits.Tree;
        Start();
        Establish();
        var counter = (uint)tree.LastZxid;
        history.Tell(new AppendBatch(3, Batch(1, counter, counter), 0), TestActor);
        replica.ExpectMsg<GetTree>();
        var (naming, room) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        SlowJournal.Before = () =>
        {
            SlowJournal.Before = null;
            naming.SetResult();
            return room.Task;
        };
        replica.Reply(new TreeSnapshot(tree));
        await naming.Task.WaitAsync(Hang.Limit);

        edits.Create("/more");
        StubbornStore.IsFull = true;
        history.Tell(new TreeSnapshot(edits.Tree), TestActor);
        await replica.ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        StubbornStore.IsFull = false;
        room.SetResult();

        AwaitSnapshot(tree);
        Assert.Equal([true], Exist(1));
        Assert.Equal(tree.Digest(), Restart().Digest());
    }

    private static Edits OfSeveralParts()
    {
        var edits = new Edits();
        for (var i = 0; i < 4; i++)
            edits.Create($"/large{i}", data: new byte[700_000 + i]);
        return edits;
    }

    private ZnodeTree Restart()
    {
        Watch(history);
        Sys.Stop(history);
        ExpectTerminated(history);
        return Start();
    }

    private ZnodeTree Start()
    {
        history = supervisor.ChildActorOf(TestServices.History(settings, replica));
        history.Tell(new OpenHistory(), TestActor);
        return ExpectMsg<Recovered>().Tree;
    }

    private void TakeSnapshots(uint first, uint last)
    {
        if (first == 1)
            Establish();
        for (var i = first; i <= last; i++)
            TakeSnapshot(i, Trees.Large(Zxid.Of(1, i), chunks: 0));
    }

    private void Establish()
    {
        history.Tell(new AcceptEpoch(1, 1), TestActor);
        history.Tell(new EstablishEpoch(2, 1, null, 0, []), TestActor);
    }

    private void TakeSnapshot(uint counter, ZnodeTree tree)
    {
        history.Tell(new AppendBatch(2 + counter, Batch(1, counter, counter), 0), TestActor);
        replica.ExpectMsg<GetTree>();
        replica.Reply(new TreeSnapshot(tree));
        AwaitSnapshot(tree);
    }

    private void AwaitSnapshot(ZnodeTree tree)
    {
        AwaitAssert(() =>
        {
            history.Tell(new GetHistoryStatus(), TestActor);
            Assert.Equal(tree.LastZxid, FishForMessage<HistoryStatus>(_ => true).SnapshotZxid);
        });
    }

    private bool[] Exist(params int[] numbers) => [.. numbers.Select(number => Ask(new LoadSnapshot(
        $"zab-1-snapshot-{number}", SnapshotSelectionCriteria.Latest, long.MaxValue)) is LoadSnapshotResult { Snapshot: not null })];

    private object Ask(object request)
    {
        var asker = CreateTestProbe();
        Akka.Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor("akka.zab.snapshots").Tell(request, asker);
        return asker.ReceiveOne(Hang.Limit)!;
    }

    /// <summary>Waits before it writes.</summary>
    public sealed class SlowJournal : MemoryJournal
    {
        public static Func<Task>? Before { get; set; }

        protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
            IEnumerable<AtomicWrite> messages, CancellationToken cancellation)
        {
            await (Before?.Invoke() ?? Task.CompletedTask);
            return await base.WriteMessagesAsync(messages, cancellation);
        }
    }

    /// <summary>Fails a number of deletions, and fails writes while it is full.</summary>
    public sealed class StubbornStore : MemorySnapshotStore
    {
        public static int Refusals { get; set; }

        public static bool IsFull { get; set; }

        protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellation) =>
            IsFull ? Task.FromException(new IOException("full")) : base.SaveAsync(metadata, snapshot, cancellation);

        protected override Task DeleteAsync(
            string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation)
        {
            if (persistenceId != "zab-1-snapshot-1" || Refusals == 0)
                return base.DeleteAsync(persistenceId, criteria, cancellation);
            Refusals--;
            return Task.FromException(new IOException("not now"));
        }
    }
}
