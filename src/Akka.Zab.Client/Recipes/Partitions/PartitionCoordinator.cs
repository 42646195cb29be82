using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// One term of the elected worker, which keeps the assignment in line with the live workers. A wrong assignment can
/// delay work, but cannot give a partition two owners, because each partition has its own hold.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="settings">The worker's settings.</param>
/// <param name="lead">The leadership, which every write checks.</param>
/// <param name="lastSeen">The assignment to restore if the stored one is missing or wrong.</param>
internal sealed class PartitionCoordinator(
    PartitionSession session, PartitionSettings settings, Hold lead, PartitionAssignment lastSeen)
{
    private readonly ZabClient _zab = session.Zab;
    private readonly PartitionMembership _membership = new(session, settings);
    private readonly HashSet<string> _live = new(StringComparer.Ordinal);
    private PartitionAssignment _assignment = lastSeen;
    private DataReply? _stored;
    private int? _storedCount;
    private (long ServerTime, long Timestamp) _start;

    // The servers' clock is the only one that successive coordinators share.
    private long Now => _start.ServerTime + (long)session.Time.GetElapsedTime(_start.Timestamp).TotalMilliseconds;

    /// <summary>Runs until it is cancelled or fails. May be called again after a failure.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _live.Clear();
        using var workers = new ChildWatch(_zab, settings.Workers);
        using var assignment = _zab.Hub.Listen(settings.Assignment);
        var id = Encoding.UTF8.GetBytes(settings.WorkerName);
        var touched = await _zab.SetDataAsync(lead.Path, id, -1, cancellationToken).ConfigureAwait(false);
        _start = (touched.ModifiedTime, session.Time.GetTimestamp());
        while (true)
        {
            await ReadAssignmentAsync(cancellationToken).ConfigureAwait(false);
            await ReadWorkersAsync(workers, cancellationToken).ConfigureAwait(false);
            var absences = await RebalanceAsync(cancellationToken).ConfigureAwait(false);

            var timeout = absences.UntilFirstEnds(Now, settings.GracePeriod);
            using var due = new CancellationTokenSource(timeout, session.Time);
            using var wait = CancellationTokenSource.CreateLinkedTokenSource(due.Token, cancellationToken);
            await WatchListener.EitherAsync(workers.Listener, assignment, wait.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task ReadAssignmentAsync(CancellationToken cancellationToken)
    {
        var path = settings.Assignment;
        var current = await _zab.TryReadAsync<StatReply>(new Exists(path, Watch: true), cancellationToken)
            .ConfigureAwait(false);
        if (current?.Stat.ModifiedZxid == _stored?.Stat.ModifiedZxid) return;
        _stored = await _zab.TryReadAsync<DataReply>(new GetData(path), cancellationToken).ConfigureAwait(false);
        var parsed = PartitionAssignment.Parse(_stored?.Data);
        _storedCount = parsed?.Count;
        if (parsed is null) settings.Report(null, "The assignment was deleted or is invalid, and will be restored.");
        else if (parsed.Count == settings.Count) _assignment = parsed;
    }

    private async Task ReadWorkersAsync(ChildWatch workers, CancellationToken cancellationToken)
    {
        var changed = await workers.ReadAsync(cancellationToken).ConfigureAwait(false);
        _live.ExceptWith(changed);
        string[] added = [.. changed.Where(workers.Names.Contains)];
        var counts = await Task.WhenAll(added.Select(name => _membership.ReadCountAsync(name, cancellationToken)))
            .ConfigureAwait(false);
        _live.UnionWith(added.Where((_, i) => counts[i] == settings.Count));
    }

    private async Task<WorkerAbsences> RebalanceAsync(CancellationToken cancellationToken)
    {
        var recorded = await _zab.GetDataAsync(settings.Workers, false, cancellationToken).ConfigureAwait(false);
        var (next, absences) = new PartitionPlan(_assignment, WorkerAbsences.Parse(recorded.Data))
            .Next(_live, Now, settings);

        List<WriteRequest> writes = [new Check(lead.Path, -1)];
        if (_storedCount is { } count && count != settings.Count)
        {
            writes.Add(await _membership.RequireUnusedAsync(count, cancellationToken).ConfigureAwait(false));
            settings.Report(null,
                $"The stored partition count is {count}, which no live worker has. It will be {settings.Count} again.");
        }
        var (data, absent) = (next.ToBytes(), absences.ToBytes());
        if (_stored is null)
            writes.Add(new Create(settings.Assignment, data, _zab.DefaultAcl));
        else if (!data.AsSpan().SequenceEqual(_stored.Data))
            writes.Add(new SetData(settings.Assignment, data, _stored.Stat.Version));
        if (!absent.AsSpan().SequenceEqual(recorded.Data)) writes.Add(new SetData(settings.Workers, absent));
        if (writes.Count > 1) await _zab.MultiAsync(writes, cancellationToken).ConfigureAwait(false);
        _assignment = next;
        return absences;
    }
}
