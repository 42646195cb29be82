using Akka.Actor;
using Akka.Persistence;
using Akka.Zab.History;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>Keeps each write pending until the script makes it durable. Reads and deletions end at once.</summary>
/// <param name="stored">The durable data.</param>
/// <param name="onWrite">Called with the text of each new write.</param>
internal sealed class StageDisk(StoredData stored, Action<string> onWrite)
{
    private readonly Queue<(string Text, object Request, IActorRef Sender)> pending = new();

    /// <summary>How many writes are not durable yet.</summary>
    public int Pending => pending.Count;

    /// <summary>The rows that are durable.</summary>
    public IEnumerable<HistoryEvent> Rows => stored.Rows.Select(row => row.Event);

    /// <summary>What a server finds when it starts.</summary>
    public JournalState State
    {
        get
        {
            var state = new JournalState();
            foreach (var (number, row) in stored.Rows)
                state.Apply(row, number, keep: true);
            return state;
        }
    }

    /// <summary>Whether it is to write something that begins like this.</summary>
    public bool IsGiven(string what) => pending.Any(write => write.Text.StartsWith(what, StringComparison.Ordinal));

    /// <summary>The server has had this in its journal from the beginning.</summary>
    public void Put(params HistoryEvent[] events) => stored.Put(events);

    /// <summary>The server has had this snapshot from the beginning.</summary>
    public void PutSnapshot(string server, ZnodeTree tree, int accepted, int current)
    {
        var number = 0;
        foreach (var chunk in SnapshotCodec.Write(tree))
            stored.Save($"{server}-snapshot-1", ++number, new SnapshotPart(chunk));
        Put(new SnapshotTaken(new SnapshotRef(1, tree.LastZxid, number), accepted, current, []));
    }

    /// <summary>The oldest write becomes durable. The process learns of it, unless it is to crash before.</summary>
    public string Flush(bool heard)
    {
        var (text, request, sender) = pending.Dequeue();
        if (request is WriteMessages write)
        {
            write.Rows().ForEach(stored.Write);
            if (heard)
                write.Acknowledge();
        }
        else if (request is SaveSnapshot save)
        {
            stored.Save(save.Metadata.PersistenceId, save.Metadata.SequenceNr, save.Snapshot);
            if (heard)
                sender.Tell(new SaveSnapshotSuccess(save.Metadata));
        }

        return text;
    }

    /// <summary>
    /// The process crashes while the oldest write is being made: only its first rows are durable. A journal that keeps
    /// what it promises does not do that; the order of the rows is to hold even so.
    /// </summary>
    public void Tear(int rowsKept)
    {
        ((WriteMessages)pending.Dequeue().Request).Rows()[..rowsKept].ForEach(stored.Write);
        pending.Clear();
    }

    /// <summary>The process has crashed.</summary>
    public void Crash() => pending.Clear();

    /// <summary>The disk is gone; an empty one is in its place.</summary>
    public void Wipe()
    {
        pending.Clear();
        stored.Wipe();
    }

    public void Receive(object request, IActorRef sender)
    {
        if (request is WriteMessages write)
            Enqueue(string.Join(" + ", write.Rows().Select(row => ScriptText.Of((HistoryEvent)row.Payload))));
        else if (request is SaveSnapshot save)
            Enqueue($"snapshot, part {save.Metadata.SequenceNr}");
        else
            stored.Answer(request, sender);

        void Enqueue(string text)
        {
            pending.Enqueue((text, request, sender));
            onWrite(text);
        }
    }
}
