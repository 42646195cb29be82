using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>Sends the states of a feed to one actor, no faster than that actor handles them.</summary>
internal sealed class FollowClaim<T>(
    ClaimContext context, Feeds<T> feeds, Claims.Key key, object request, IActorRef firstSender)
    : Claim(context) where T : class?
{
    // An actor that unfollows in PostStop, or that throws at the failure, starts a new claim at each restart.
    private static readonly TimeSpan SuccessorInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly HashSet<IActorRef> _senders = [firstSender];
    private volatile TaskCompletionSource _repeated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _sentAt;
    private bool _isOver;

    protected override TimeSpan SuccessorDelay => TimeLeftOf(SuccessorInterval);

    protected override bool Repeat(Claim repeat, IActorRef sender)
    {
        lock (_lock)
        {
            if (_isOver) return false;
            _senders.Add(sender);
            _repeated.TrySetResult();
            return true;
        }
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        var feed = feeds.Open(key.Path);
        try
        {
            await feed.Loaded.WaitAsync(stop).ConfigureAwait(false);
            await DeliverAsync(feed.States, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            Send(new Status.Failure(e, request));
        }
        catch (Exception)
        {
            if (IsAbandoned) Send(new Status.Failure(Withdrawn($"Following {key.Path}"), request));
        }
        finally
        {
            await feeds.CloseAsync(feed).ConfigureAwait(false);
        }
    }

    private async Task DeliverAsync(WatchedState<T> states, CancellationToken stop)
    {
        // A cancelled WaitAsync would leave the WhenAny below attached to a feed that outlives this claim.
        using var waking = stop.Register(() => _repeated.TrySetResult());
        RetryBackoff repeatPauses = new(), unreadPauses = new();
        var sent = states.Current;
        for (var isFirst = true; ; isFirst = false)
        {
            stop.ThrowIfCancellationRequested();
            var (state, changed) = states.Observe();
            if (isFirst || !feeds.IsSame(sent, state))
            {
                repeatPauses.Reset();
            }
            else if (!_repeated.Task.IsCompleted)
            {
                await Task.WhenAny(changed, _repeated.Task).ConfigureAwait(false);
                continue;
            }
            else if (await WaitAsync(changed, repeatPauses.Next(), stop).ConfigureAwait(false))
            {
                continue;
            }
            var (message, whenRead) = feeds.MessageOf(key.Path, sent = state);
            Send(message);
            var handled = Mailboxes.Mark(key.Owner);
            // The actor has usually finished before there is more to send, so this order saves two thread switches.
            stop.ThrowIfCancellationRequested();
            await Task.WhenAny(changed, _repeated.Task).ConfigureAwait(false);
            await handled.WaitAsync(stop).ConfigureAwait(false);
            // An unread message may be in a stash. It may also have been ignored, so the wait is limited.
            if (await WaitAsync(whenRead, unreadPauses.Next(), stop).ConfigureAwait(false)) unreadPauses.Reset();
        }
    }

    /// <summary>Waits for a task until an interval has passed since the last message. True if it completed.</summary>
    private async ValueTask<bool> WaitAsync(Task task, TimeSpan interval, CancellationToken stop)
    {
        await task.WaitAsync(TimeLeftOf(interval), Context.Options.Time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    private TimeSpan TimeLeftOf(TimeSpan interval) =>
        _sentAt is { } sentAt && interval - Context.Options.Time.GetElapsedTime(sentAt) is { Ticks: > 0 } left
            ? left
            : TimeSpan.Zero;

    private void Send(object message)
    {
        IActorRef[] senders;
        lock (_lock)
        {
            _isOver = message is Status.Failure;
            _senders.Remove(key.Owner);
            senders = [.. _senders];
            _senders.Clear();
            if (_repeated.Task.IsCompleted) _repeated = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        _sentAt = Context.Options.Time.GetTimestamp();
        key.Owner.Answer(message, Context.Self);
        foreach (var sender in senders) sender.Answer(message, Context.Self);
    }
}
