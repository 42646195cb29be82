using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.TestKit.Probes;

/// <summary>The in-memory journal of a <see cref="ProbedPeer"/>. A write is durable at once unless the journal is paused.</summary>
public sealed class ProbeJournal
{
    private readonly PeerDriver driver;
    private readonly Queue<HistoryCommand> pending = new();
    private readonly List<TxnBatch> batches;
    private ZnodeTree snapshot;
    private long committed;
    private bool isPaused;

    internal ProbeJournal(ProbedPeerOptions options, PeerDriver driver)
    {
        this.driver = driver;
        snapshot = options.Snapshot == default
            ? ZnodeTree.Empty
            : ForcedRecovery.Replay(ZnodeTree.Empty, [Transactions.Empty(options.Snapshot)]);
        batches = [.. options.History.Select(Transactions.Empty)];
        committed = options.Committed.Value;
        CurrentEpoch = options.InitialCurrentEpoch;
        AcceptedEpoch = options.InitialAcceptedEpoch;
    }

    /// <summary>The latest accepted epoch that is durable.</summary>
    public int AcceptedEpoch { get; private set; }

    /// <summary>The epoch of the durable history.</summary>
    public int CurrentEpoch { get; private set; }

    /// <summary>The last transaction in the durable snapshot; <c>0.0</c> if there is none.</summary>
    public Zxid Snapshot => Zxid.Of(snapshot.LastZxid);

    /// <summary>The durable transactions after <see cref="Snapshot"/>.</summary>
    public IReadOnlyList<Zxid> History => [.. batches.Select(batch => Zxid.Of(batch.LastZxid))];

    /// <summary>Holds back all writes, like a stalled disk, until <see cref="Resume"/>.</summary>
    public void Pause()
    {
        driver.Transcript.Add("the journal pauses");
        isPaused = true;
    }

    /// <summary>Makes the held writes durable, and lets the peer act on that. Does nothing if the journal is not paused.</summary>
    /// <exception cref="ProbeException">The peer has stopped.</exception>
    public void Resume() => driver.Run(() =>
    {
        driver.Transcript.Add("the journal resumes");
        isPaused = false;
        Flush();
    });

    /// <summary>The tree after the durable transactions up to this one.</summary>
    internal ZnodeTree TreeAt(Zxid zxid) => zxid.Value < snapshot.LastZxid
        ? ZnodeTree.Empty
        : ForcedRecovery.Replay(snapshot, [.. batches.Where(batch => batch.LastZxid <= zxid.Value)]);

    /// <summary>Drops what is not durable, as a crash does, and returns the rest.</summary>
    internal Recovered Recover()
    {
        pending.Clear();
        return new Recovered(AcceptedEpoch, CurrentEpoch, snapshot, [.. batches], Math.Max(committed, snapshot.LastZxid));
    }

    internal void Receive(object message)
    {
        switch (message)
        {
            case HistoryCommand command:
                pending.Enqueue(command);
                Flush();
                break;
            case FindInJournal find:
                // A follower that needs more than the peer has in memory gets a snapshot.
                driver.Tell(new FoundInJournal(find.Link, HistoryExtent.None));
                break;
            case ReadJournal read:
                driver.Tell(new JournalPart(read.Link, [.. batches.Where(batch => batch.LastZxid > read.After).Take(1)]));
                break;
        }
    }

    private void Flush()
    {
        while (!isPaused && pending.TryDequeue(out var command))
        {
            Store(command);
            driver.Tell(new Durable(command.Number));
        }
    }

    private void Store(HistoryCommand command)
    {
        switch (command)
        {
            case AcceptEpoch accept:
                AcceptedEpoch = accept.Epoch;
                break;
            case AppendBatch append:
                batches.Add(append.Batch);
                committed = append.Committed;
                break;
            case EstablishEpoch establish:
                CurrentEpoch = establish.Epoch;
                if (establish.Snapshot is { } installed)
                    Install(installed);
                batches.RemoveAll(batch => batch.LastZxid > establish.KeepUpTo);
                batches.AddRange(establish.Batches);
                break;
        }
    }

    private void Install(InstalledSnapshot installed)
    {
        var reader = new SnapshotReader();
        foreach (var chunk in installed.Chunks)
            reader.Add(chunk);
        snapshot = reader.Finish();
        batches.Clear();
    }
}
