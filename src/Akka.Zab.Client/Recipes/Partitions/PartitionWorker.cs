namespace Akka.Zab.Client.Recipes;

/// <summary>
/// One run of a worker: it joins, follows the assignment, is a candidate for coordinator, and rejoins after a loss.
/// </summary>
internal sealed class PartitionWorker(PartitionSettings settings, Func<int, Hold, CancellationToken, Task> work)
{
    private readonly PartitionShare _share = new(settings, work);
    private volatile PartitionAssignment _lastSeen = PartitionAssignment.Empty(settings.Count);

    public async Task RunAsync(SessionSource source, CancellationToken cancellationToken)
    {
        using var use = source.Use();
        OutagePolicy? outage = null;
        try
        {
            var policy = new RetryPolicy(RetryScope.Transient)
            {
                Report = failure => settings.Report(null, "The worker has no session, and will retry.", failure),
                ReportsOutages = true,
            };
            await source.RetryAsync(RunInSessionAsync, policy, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await _share.StopAsync().ConfigureAwait(false);
            // Creates that were cancelled in flight are undone in the background.
            if (outage is not null) await outage.FinishAsync(outage.Cleanups).ConfigureAwait(false);
        }

        async Task RunInSessionAsync(ZabClient zab)
        {
            outage = zab.Session.Outage;
            var session = new PartitionSession(zab, settings);
            while (true)
            {
                await session.RetryAsync(() => RunAsMemberAsync(session, cancellationToken), null, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns when the membership is lost or the run is cancelled.</summary>
    private async Task RunAsMemberAsync(PartitionSession session, CancellationToken cancellationToken)
    {
        var membership = await new PartitionMembership(session, settings)
            .JoinAsync(hasWorked: _lastSeen.Shares.Count > 0, cancellationToken).ConfigureAwait(false);
        using var term = CancellationTokenSource.CreateLinkedTokenSource(membership.Lost, cancellationToken);
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        failed.Task.Forget();
        var following = session.RetryAsync(
            () => FollowAsync(session, failure => failed.TrySetException(failure), term.Token), null, term.Token);
        var coordinating = session.RetryAsync(() => CoordinateAsync(session, term.Token), null, term.Token);

        var first = await Task.WhenAny(following, coordinating, failed.Task).ConfigureAwait(false);
        await term.CancelAsync().ConfigureAwait(false);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // Leaving starts the grace period, so the work stops first. The wait is bounded, or work that never stops
        // would keep the whole share from other workers. A share that is lent moves as each partition stops.
        var timeout = settings.LendsShareOf(settings.WorkerName) ? TimeSpan.Zero : settings.StopWarningDelay;
        await _share.StopAsync().WaitAsync(timeout, session.Time, membership.Lost)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await coordinating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await session.ReleaseAsync(membership).ConfigureAwait(false);
        if (first.IsFaulted) await first.ConfigureAwait(false);
    }

    private async Task FollowAsync(PartitionSession session, Action<Exception> fail, CancellationToken term)
    {
        var assignments = session.Zab.WatchZnodeAsync(settings.Assignment, rechecks: false, term);
        await foreach (var stored in assignments.ConfigureAwait(false))
        {
            // The work continues while the coordinator restores a damaged assignment.
            if (PartitionAssignment.Parse(stored.Data) is not { } assignment) continue;
            if (assignment.Count != settings.Count)
            {
                await new PartitionMembership(session, settings).RequireUnusedAsync(assignment.Count, term)
                    .ConfigureAwait(false);
                continue;
            }
            _lastSeen = assignment;
            _share.Assign(session, assignment.Shares.GetValueOrDefault(settings.WorkerName, []), fail);
        }
    }

    private Task CoordinateAsync(PartitionSession session, CancellationToken term) =>
        new ZabElection(session.Zab, settings.Coordinator, settings.WorkerName).RunWhileLeadingAsync((lead, stop) =>
        {
            var coordinator = new PartitionCoordinator(session, settings, lead, _lastSeen);
            return session.RetryAsync(() => coordinator.RunAsync(stop), null, stop);
        }, term);
}
