using System.Runtime.CompilerServices;
using System.Text;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>The wait queue of a <see cref="ZabElection"/>, as one session sees it.</summary>
internal sealed class ElectionQueue(ZabClient zab, string path)
{
    private readonly WaitingLine _line = new(zab, path);

    public async Task<Hold> LeadAsync(byte[] id, CancellationToken cancellation)
    {
        using var use = zab.Session.Outage.Use();
        return await MeasuredHold.WaitAsync(
            zab, "election", path, (Line: _line, Id: id),
            static Task<Hold> (joining, cancelled) => joining.Line.HoldAsync(NodeTags.Latch, joining.Id, new Deadline(cancelled))!,
            cancellation).ConfigureAwait(false);
    }

    public async Task<Candidate?> GetLeaderAsync(CancellationToken cancellation)
    {
        foreach (var node in await _line.ReadAsync(cancellation).ConfigureAwait(false))
            if (await ReadAsync(node, watch: false, cancellation).ConfigureAwait(false) is { } leader) return leader;
        return null;
    }

    public async Task<IReadOnlyList<Candidate>> GetCandidatesAsync(CancellationToken cancellation)
    {
        var candidates = new List<Candidate>();
        foreach (var node in await _line.ReadAsync(cancellation).ConfigureAwait(false))
            if (await ReadAsync(node, watch: false, cancellation).ConfigureAwait(false) is { } candidate)
                candidates.Add(candidate);
        return candidates;
    }

    /// <summary>Returns the function with which <see cref="SessionSource.FollowAsync"/> follows a leader.</summary>
    public static Func<ZabClient, CancellationToken, IAsyncEnumerable<Candidate?>> Leaders(string election) =>
        (client, stop) => new ElectionQueue(client.Persistent, election).WatchLeaderAsync(stop);

    private async IAsyncEnumerable<Candidate?> WatchLeaderAsync(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var use = zab.Session.Outage.Use();
        (bool Told, Candidate? Leader) last = default;
        var line = new Queue<WaitNode>();
        while (true)
        {
            if (line.Count == 0) line = new(await _line.ReadAsync(cancellation).ConfigureAwait(false));
            // Only the leader is watched, because newcomers queue behind it.
            using var listener = zab.Hub.Listen(line.Count > 0 ? _line.PathOf(line.Peek()) : path);
            using var recheck = new Recheck(zab, listener.Wake);
            Candidate? leader = null;
            if (line.Count > 0)
            {
                leader = await ReadAsync(line.Peek(), watch: true, cancellation).ConfigureAwait(false);
                if (leader is null)
                {
                    line.Clear();
                    continue;
                }
            }
            else if (await HasBegunAsync(cancellation).ConfigureAwait(false))
            {
                continue;
            }
            recheck.Schedule(leader?.Id.Length ?? 0);
            if (!last.Told || last.Leader != leader)
            {
                last = (true, leader);
                yield return leader;
            }
            // No node can be created before an existing one, so the next in the listing leads if it still exists.
            if (await listener.NextAsync(cancellation).ConfigureAwait(false) is { Type: WatchEventType.NodeDeleted })
                line.TryDequeue(out _);
        }
    }

    /// <summary>Whether somebody stands by now; if not, a watch is left that tells of the first.</summary>
    private async Task<bool> HasBegunAsync(CancellationToken cancellation)
    {
        var children = await zab.ReadWatchedAsync<ChildrenReply>(new GetChildren(path, Watch: true), cancellation)
            .ConfigureAwait(false);
        return children is not null && WaitingLine.Order(children.Names).Count > 0;
    }

    /// <summary>A candidate; null if it is gone.</summary>
    private async Task<Candidate?> ReadAsync(WaitNode node, bool watch, CancellationToken cancellation)
    {
        var data = await zab.TryReadAsync<DataReply>(new GetData(_line.PathOf(node), watch), cancellation)
            .ConfigureAwait(false);
        return data is null ? null : new Candidate(Encoding.UTF8.GetString(data.Data ?? []), data.Stat.CreatedZxid);
    }
}
