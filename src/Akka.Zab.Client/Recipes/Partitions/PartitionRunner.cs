using System.Text;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>Runs the work of one assigned partition under its hold, and again whenever that work ends.</summary>
internal sealed class PartitionRunner(
    PartitionSession session, PartitionSettings settings, int partition, Func<int, Hold, CancellationToken, Task> work)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly RetryBackoff _backoff = new(TimeSpan.FromMilliseconds(200), LongestPause);

    /// <summary>Runs until it is cancelled or fails. The work has then ended, and the hold is released.</summary>
    public async Task RunAsync(CancellationToken revoked)
    {
        while (true)
        {
            await session.RetryAsync(() => OwnAsync(revoked), partition, revoked).ConfigureAwait(false);
            await _backoff.WaitAsync(session.Time, revoked).ConfigureAwait(false);
        }
    }

    private Task<Hold> TakeAsync(CancellationToken revoked) =>
        session.TakeAsync(settings.OwnerOf(partition), Encoding.UTF8.GetBytes(settings.WorkerName), partition, revoked);

    private async Task OwnAsync(CancellationToken revoked)
    {
        var hold = await MeasuredHold.WaitAsync(
            session.Zab, "partition", settings.Path, this, static (self, token) => self.TakeAsync(token), revoked)
            .ConfigureAwait(false);
        var started = session.Time.GetTimestamp();
        // The source is not disposed of, because the loss may cancel it at any time.
        var stop = new CancellationTokenSource();
        hold.CancelWhenLost(stop);
        using var link = revoked.Register(() => stop.CancelAsync().Forget());
        try
        {
            if (!stop.IsCancellationRequested) await WorkAsync(hold, stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The work stopped as it was asked to.
        }
        catch (Exception e)
        {
            settings.Report(partition, $"The work of partition {partition} failed, and will be started again.", e);
        }
        if (!hold.IsHeld || session.Time.GetElapsedTime(started) >= LongestPause) _backoff.Reset();
        await session.ReleaseAsync(hold).ConfigureAwait(false);
    }

    private async Task WorkAsync(Hold hold, CancellationToken stop)
    {
        // A simulation, which has another clock, needs everything on the pool.
        var scheduler = session.Time == TimeProvider.System ? BlockingThreads.ForWork : TaskScheduler.Default;
        var running = Task.Factory.StartNew(
            () => work(partition, hold, stop), stop,
            TaskCreationOptions.DenyChildAttach | TaskCreationOptions.HideScheduler, scheduler).Unwrap();
        await running.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await running.WaitAsync(settings.StopWarningDelay, session.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted)
        {
            settings.Report(partition,
                $"The work of partition {partition} still runs {settings.StopWarningDelay} after its cancellation. "
                + "The partition is not released until the work ends.");
        }
        await running.ConfigureAwait(false);
    }
}
