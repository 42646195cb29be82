using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Sends the states of a feed to one actor, no faster than that actor handles them. Whatever may allow the next message
/// calls <see cref="Deliver"/>, so a change wakes no task for each follower.
/// </summary>
internal sealed class FollowClaim<T>(
    ClaimContext context, Feeds<T> feeds, Claims.Key key, object request, IActorRef firstSender)
    : Claim(context) where T : class?
{
    // An actor that unfollows in PostStop, or that throws at the failure, starts a new claim at each restart.
    private static readonly TimeSpan SuccessorInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly HashSet<IActorRef> _senders = [firstSender];
    private readonly RetryBackoff _repeatPauses = new(), _unreadPauses = new();
    private WatchedState<T>? _states;
    private MailboxMarker? _marker;
    private ITimer? _repeatTimer;
    private (T State, Task WhenRead)? _sent;
    private long? _sentAt;
    private TimeSpan _repeatPause;
    private bool _isInFlight;
    private bool _isOver;

    protected override TimeSpan SuccessorDelay => TimeLeftOf(SuccessorInterval);

    protected override bool Repeat(Claim repeat, IActorRef sender)
    {
        lock (_lock)
        {
            if (_isOver) return false;
            _senders.Add(sender);
            Deliver();
            return true;
        }
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        var feed = feeds.Open(key.Path, Deliver);
        try
        {
            await feed.Loaded.WaitAsync(stop).ConfigureAwait(false);
            lock (_lock) _states = feed.States;
            Deliver();
            await feed.Notifying.WaitAsync(stop).ConfigureAwait(false);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            End(e);
        }
        catch (Exception)
        {
            End(IsAbandoned ? Withdrawn($"Following {key.Path}") : null);
        }
        finally
        {
            await feeds.CloseAsync(feed, Deliver).ConfigureAwait(false);
        }
    }

    /// <summary>Sends the current state, if the actor is ready for it, and it is new or was requested again.</summary>
    private void Deliver()
    {
        lock (_lock)
        {
            if (_states is null || _isInFlight || _isOver || IsStopped) return;
            var state = _states.Current;
            if (_sent is not { } sent || !feeds.IsSame(sent.State, state)) _repeatPauses.Reset();
            else if (_senders.Count == 0 || TryPostponeRepeat()) return;
            var (message, whenRead) = feeds.MessageOf(key.Path, state);
            (_sent, _isInFlight, _repeatPause) = ((state, whenRead), true, _repeatPauses.Next());
            Send(message);
            (_marker ??= new MailboxMarker(key.Owner, () => OnHandledAsync().Forget())).Send();
        }
    }

    private bool TryPostponeRepeat()
    {
        if (TimeLeftOf(_repeatPause) is not { Ticks: > 0 } left) return false;
        _repeatTimer ??= Context.Options.Time.CreateTimer(
            _ => Deliver(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        // Timers round down to milliseconds.
        _repeatTimer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
        return true;
    }

    private async Task OnHandledAsync()
    {
        var whenRead = _sent!.Value.WhenRead;
        // An unread message may be in a stash. It may also have been ignored, so the wait is limited.
        if (!whenRead.IsCompleted)
        {
            await whenRead.WaitAsync(TimeLeftOf(_unreadPauses.Next()), Context.Options.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        lock (_lock)
        {
            if (whenRead.IsCompleted) _unreadPauses.Reset();
            _isInFlight = false;
            Deliver();
        }
    }

    private void End(Exception? failure)
    {
        lock (_lock)
        {
            _isOver = true;
            _repeatTimer?.Dispose();
            if (failure is not null) Send(new Status.Failure(failure, request));
        }
    }

    private TimeSpan TimeLeftOf(TimeSpan interval) =>
        _sentAt is { } sentAt && interval - Context.Options.Time.GetElapsedTime(sentAt) is { Ticks: > 0 } left
            ? left
            : TimeSpan.Zero;

    private void Send(object message)
    {
        IActorRef[] others = _senders.Count == 0 ? [] : [.. _senders.Except([key.Owner])];
        _senders.Clear();
        _sentAt = Context.Options.Time.GetTimestamp();
        key.Owner.Answer(message, Context.Self);
        foreach (var sender in others) sender.Answer(message, Context.Self);
    }
}
