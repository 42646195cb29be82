using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// The writes of one connection from their submission to their result, so that they can be submitted again after an election.
/// </summary>
/// <param name="requests">Knows which requests are answered.</param>
internal sealed class UnansweredWrites(RequestQueue requests)
{
    // The upgrade of a local session has this request id, and gets no result.
    private const long Upgrade = 0;

    private readonly Queue<(NumberedWrite Write, Identities? Who, bool Local)> _writes = new();

    public void Add(SubmitWrites submitted)
    {
        foreach (var write in submitted.Writes) _writes.Enqueue((write, submitted.Who, submitted.Local));
    }

    /// <summary>Forgets the oldest writes, as far as they are answered.</summary>
    public void Trim()
    {
        while (_writes.TryPeek(out var oldest))
        {
            // The leader validates in order, so the result of the next write stands for an upgrade's.
            var requestId = oldest.Write.RequestId == Upgrade && _writes.Count > 1
                ? _writes.ElementAt(1).Write.RequestId
                : oldest.Write.RequestId;
            if (requestId == Upgrade || !requests.IsAnswered(requestId)) return;
            _writes.Dequeue();
        }
    }

    /// <summary>
    /// Returns the lost replies of syncs that precede an answered write. The leader had confirmed such a sync before it
    /// validated that write.
    /// </summary>
    public SessionResult[] OvertakenSyncs() =>
    [
        .. _writes.Select(static one => one.Write).Reverse()
            .SkipWhile(write => write.RequestId == Upgrade || !requests.IsAnswered(write.RequestId))
            .Where(write => write.Operation is Sync && !requests.IsAnswered(write.RequestId))
            .Select(static write => new SessionResult(write.RequestId, 0, new SyncReply(((Sync)write.Operation).Path))),
    ];

    /// <summary>
    /// Takes out the writes that have to be submitted again, in order. Null if that would reorder them, because one has lost its
    /// refusal and a later one has its result.
    /// </summary>
    /// <param name="sessionId">The session.</param>
    /// <param name="isGlobal">Whether the session is in the tree, which shows that its upgrade was committed.</param>
    public List<SubmitWrites>? Settle(long sessionId, bool isGlobal)
    {
        var runs = new List<(List<NumberedWrite> Writes, Identities? Who, bool Local)>();
        while (_writes.TryDequeue(out var next))
        {
            if (next.Write.RequestId == Upgrade ? isGlobal : requests.IsAnswered(next.Write.RequestId))
            {
                if (runs.Count > 0) return null;
                continue;
            }
            if (runs.Count == 0 || !ReferenceEquals(runs[^1].Who, next.Who) || runs[^1].Local != next.Local)
                runs.Add(([], next.Who, next.Local));
            runs[^1].Writes.Add(next.Write);
        }
        return runs.ConvertAll(run => new SubmitWrites(sessionId, [.. run.Writes], run.Who, run.Local));
    }
}
