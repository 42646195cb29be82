using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.FailoverApp;

/// <summary>
/// A persistent <see cref="Worker"/>, which stores an event for each request and job, and counts them. It deletes the
/// events that a snapshot covers, so the journal accepts a late one from a replaced instance.
/// </summary>
internal sealed class Ledger : ReceivePersistentActor
{
    public const string Entry = "entry";

    /// <summary>The number of events between two snapshots.</summary>
    public const int SnapshotInterval = 10;

    private readonly NodeEvent _start;
    private long _count;

    public Ledger(int node, string key)
    {
        _start = new NodeEvent(NodeEvent.Now, node, EventKind.Started, key, ZabLease.FencingTokenOf(Context));
        _start.Print();
        Context.System.EventStream.Subscribe<Job>(Self);
        Recover<SnapshotOffer>(offer => _count = (long)offer.Snapshot);
        Recover<string>(_ => _count++);
        Recover<RecoveryCompleted>(_ => Print(EventKind.Recovered, _count));
        Command<string>(request =>
        {
            Troublemaker.ThrowIfBad(request);
            Store(() => Sender.Tell($"{request} {node}"));
        });
        Command<Job>(_ =>
        {
            Print(EventKind.Handled, _start.Value);
            Store(static () => { });
        });
        Command<SaveSnapshotSuccess>(saved =>
        {
            DeleteMessages(saved.Metadata.SequenceNr);
            DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
        });
        Command<object>(static message => message is DeleteMessagesSuccess or DeleteSnapshotsSuccess, static _ => { });
    }

    public override string PersistenceId => _start.Key;

    /// <summary>The HOCON of a journal and a snapshot store in a folder that all nodes share.</summary>
    public static string StoresIn(string folder) => $$"""
        akka.persistence {
          journal.plugin = akka.persistence.journal.files
          journal.files { class = "{{typeof(FileJournal).AssemblyQualifiedName}}", folder = "{{folder}}/events" }
          snapshot-store.plugin = akka.persistence.snapshot-store.local
          snapshot-store.local.dir = "{{folder}}/snapshots"
        }
        """;

    protected override void PostStop() => Print(EventKind.Stopped, _start.Value);

    private void Store(Action acknowledge) => Persist(Entry, _ =>
    {
        Print(EventKind.Acknowledged, ++_count);
        acknowledge();
        if (_count % SnapshotInterval == 0) SaveSnapshot(_count);
    });

    private void Print(EventKind kind, long value) =>
        (_start with { At = NodeEvent.Now, Kind = kind, Value = value }).Print();
}
