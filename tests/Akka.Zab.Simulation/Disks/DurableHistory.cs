using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Disks;

/// <summary>What the durable rows of a journal add up to, as the world reckons it by itself.</summary>
internal sealed class DurableHistory
{
    private List<BatchAppended> batches = [];

    /// <summary>The latest epoch that is accepted.</summary>
    public int AcceptedEpoch { get; private set; }

    /// <summary>The latest epoch that is established.</summary>
    public int CurrentEpoch { get; private set; }

    /// <summary>Whether the server has its vote.</summary>
    public bool HasVote { get; private set; }

    /// <summary>The ensemble that the rows are of; 0 if they name none.</summary>
    public long EnsembleId { get; private set; }

    /// <summary>The last transaction.</summary>
    public long Last => batches.Count == 0 ? snapshot : batches[^1].LastZxid;

    /// <summary>The changes of the ensemble that it does not know to be committed.</summary>
    public IEnumerable<TxnBatch> OpenChanges
    {
        get
        {
            foreach (var row in batches)
            {
                var batch = row.ToBatch();
                if (batch.LastZxid > committed && TxnCodec.IsReconfig(batch))
                    yield return batch;
            }
        }
    }

    private long snapshot;
    private long committed;

    public DurableHistory Copy()
    {
        var copy = (DurableHistory)MemberwiseClone();
        copy.batches = [.. batches];
        return copy;
    }

    public void Apply(HistoryEvent row)
    {
        switch (row)
        {
            case EpochAccepted accepted:
                AcceptedEpoch = Math.Max(AcceptedEpoch, accepted.Epoch);
                break;
            case VoteChanged changed:
                (HasVote, EnsembleId) = (changed.Vote.HasVote(), changed.EnsembleId);
                break;
            case EpochEstablished established:
                CurrentEpoch = Math.Max(CurrentEpoch, established.Epoch);
                break;
            case BatchAppended batch:
                batches.Add(batch);
                committed = Math.Max(committed, batch.Committed);
                break;
            case HistoryTruncated truncated:
                while (batches.Count > 0 && batches[^1].LastZxid > truncated.KeepUpTo)
                    batches.RemoveAt(batches.Count - 1);
                break;
            case SnapshotTaken taken:
                snapshot = taken.Snapshot.Zxid;
                var covered = 0;
                while (covered < batches.Count && batches[covered].LastZxid <= snapshot)
                    covered++;
                batches.RemoveRange(0, covered);
                break;
            case HistoryReplaced replaced:
                snapshot = replaced.Snapshot.Zxid;
                AcceptedEpoch = Math.Max(AcceptedEpoch, replaced.AcceptedEpoch);
                batches.Clear();
                break;
        }
    }

    /// <summary>Whether a committed transaction is in it.</summary>
    public bool Holds(long zxid)
    {
        if (zxid <= snapshot)
            return true;
        int low = 0, high = batches.Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (batches[middle].LastZxid >= zxid)
                high = middle;
            else
                low = middle + 1;
        }

        return low < batches.Count && batches[low].FirstZxid <= zxid;
    }
}
