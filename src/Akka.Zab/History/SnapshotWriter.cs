using Akka.Actor;
using Akka.Persistence;

namespace Akka.Zab.History;

/// <summary>
/// Where the rows of a snapshot are in the snapshot store: each snapshot's number makes a name, each row has a sequence
/// number.
/// </summary>
internal static class SnapshotNames
{
    public static SnapshotSelectionCriteria All { get; } = SnapshotSelectionCriteria.Latest;

    public static string For(string persistenceId, int number) => $"{persistenceId}-snapshot-{number}";

    /// <summary>Its only row is the last <see cref="SnapshotTaken"/>: a hint to which snapshot the journal will name.</summary>
    public static string Newest(string persistenceId) => $"{persistenceId}-snapshot-newest";

    public static SnapshotSelectionCriteria Row(int number) =>
        new(number, DateTime.MaxValue, number, DateTime.MinValue);
}

/// <summary>
/// Writes one snapshot, a row at a time, and tells its parent when all of it is durable. In the background it rests
/// after each row for as long as that took, so that half of the disk and of a core is always left to the journal.
/// </summary>
internal sealed class SnapshotWriter : UntypedActor, IWithTimers
{
    /// <summary>How long it looks at rows that the store has already before it rests.</summary>
    private static readonly TimeSpan Breath = TimeSpan.FromMilliseconds(10);

    private readonly IActorRef store;
    private readonly string name;
    private readonly SnapshotRef snapshot;
    private readonly IEnumerator<SnapshotRow> rows;
    private readonly TimeProvider? restsBy;
    private long began;
    private int last;

    public SnapshotWriter(
        IActorRef store, string persistenceId, SnapshotRef snapshot, IEnumerable<SnapshotRow> rows,
        TimeProvider? restsBy)
    {
        this.restsBy = restsBy;
        this.store = store;
        this.snapshot = snapshot;
        this.rows = rows.GetEnumerator();
        name = SnapshotNames.For(persistenceId, snapshot.Number);
    }

    /// <param name="store">The snapshot store.</param>
    /// <param name="persistenceId">The journal's name.</param>
    /// <param name="snapshot">Its number and zxid, and how many rows of earlier ones are under that number.</param>
    /// <param name="rows">Made one at a time, here.</param>
    /// <param name="restsBy">Measures how long to rest; null if someone waits for the snapshot.</param>
    public static Props Props(
        IActorRef store, string persistenceId, SnapshotRef snapshot, IEnumerable<SnapshotRow> rows,
        TimeProvider? restsBy) =>
        Actor.Props.Create(() => new SnapshotWriter(store, persistenceId, snapshot, rows, restsBy));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        // What a server left behind that stopped while it wrote a snapshot of this number goes first.
        if (snapshot.Chunks == 0)
            store.Tell(new DeleteSnapshots(name, SnapshotNames.All), Self);
        else
            WriteNext();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case DeleteSnapshotsSuccess:
                WriteNext();
                break;
            case SaveSnapshotSuccess:
                Rest();
                break;
            case Rested:
                WriteNext();
                break;
            case SaveSnapshotFailure failure:
                Fail(failure.Cause);
                break;
            case DeleteSnapshotsFailure failure:
                Fail(failure.Cause);
                break;
        }
    }

    protected override void PostStop() => rows.Dispose();

    private void Rest()
    {
        if (restsBy?.GetElapsedTime(began) is { } time && time > TimeSpan.Zero)
            Timers.StartSingleTimer(Rested.Instance, Rested.Instance, time);
        else
            WriteNext();
    }

    private void WriteNext()
    {
        began = restsBy?.GetTimestamp() ?? 0;
        try
        {
            while (rows.MoveNext())
            {
                last = rows.Current.Number;
                if (rows.Current.Bytes is { } bytes)
                {
                    var metadata = new SnapshotMetadata(name, last, Context.System.Scheduler.Now.UtcDateTime);
                    store.Tell(new SaveSnapshot(metadata, new SnapshotPart(bytes)), Self);
                    return;
                }

                if (restsBy?.GetElapsedTime(began) > Breath)
                {
                    Rest();
                    return;
                }
            }
        }
        catch (Exception e)
        {
            Fail(e);
            return;
        }

        Context.Parent.Tell(new Written(snapshot with { Chunks = last }));
        Context.Stop(Self);
    }

    private void Fail(Exception cause)
    {
        Context.Parent.Tell(new Failed(snapshot.Number, cause.Message));
        Context.Stop(Self);
    }

    /// <summary>To itself: the next row.</summary>
    private sealed record Rested
    {
        public static Rested Instance { get; } = new();
    }

    /// <summary>To the parent: every row is durable.</summary>
    internal sealed record Written(SnapshotRef Snapshot);

    /// <summary>To the parent: the snapshot could not be written.</summary>
    internal sealed record Failed(int Number, string Reason);
}
