using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>Stands for a candidate again and again, and tells it when it leads and when no longer.</summary>
internal sealed class LeadershipActor : UntypedActor, IWithTimers
{
    private sealed record Failed(CancellationTokenSource Resigned, Exception Why) : INoSerializationVerificationNeeded;

    private sealed record TryAgain : INoSerializationVerificationNeeded;

    private readonly RetryBackoff _backoff = new();
    private readonly string _path;
    private readonly IActorRef _candidate;
    private readonly Func<CancellationToken, Task<ILead>> _stand;
    private readonly IActorRef _self;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private CancellationTokenSource _resigned = new();

    public LeadershipActor(string path, IActorRef candidate, Func<CancellationToken, Task<ILead>> stand)
    {
        _path = path;
        _candidate = candidate;
        _stand = stand;
        _self = Self;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.Watch(_candidate);
        Stand();
    }

    // Not started again: whoever asked for it is told, and may ask again.
    protected override void PreRestart(Exception reason, object message)
    {
        PostStop();
        Context.Stop(Self);
    }

    protected override void PostRestart(Exception reason)
    {
    }

    protected override void PostStop() => _resigned.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Failed failed when failed.Resigned == _resigned && !_resigned.IsCancellationRequested:
                OnFailed(failed.Why);
                break;
            case TryAgain:
                Stand();
                break;
            case Resign:
                Timers.CancelAll();
                _resigned.Cancel();
                break;
            case StandAgain when _resigned.IsCancellationRequested:
                _resigned = new CancellationTokenSource();
                Stand();
                break;
            case Terminated terminated when terminated.ActorRef.Equals(_candidate):
                Context.Stop(Self);
                break;
        }
    }

    private void Stand() => _ = StandAsync(_resigned);

    private async Task StandAsync(CancellationTokenSource resigned)
    {
        try
        {
            await ZabElection.StandAgainAsync(_stand, LeadAsync, resigned.Token).ConfigureAwait(false);
        }
        catch (Exception) when (resigned.IsCancellationRequested)
        {
            // Whoever gives up stands for nothing that could fail.
        }
        catch (Exception e)
        {
            _self.Tell(new Failed(resigned, e), _self);
        }
    }

    /// <summary>The candidate learns first that the lead is gone, then the others: what comes in between belongs to nobody.</summary>
    private async Task LeadAsync(ILead lead, CancellationToken over)
    {
        // Else nobody was told, so there is nothing to take back.
        if (!lead.IsHeld || over.IsCancellationRequested) return;
        _candidate.Tell(new BecomeLeader(_path, lead.FencingToken) { LockNode = (lead as Hold)?.Path ?? "" }, _self);
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        // The callback sends the message, because a continuation would need a pool thread.
        using var registration = over.UnsafeRegister(_ =>
        {
            _candidate.Tell(new LostLeadership(_path, lead.FencingToken), _self);
            told.SetResult();
        }, null);
        await told.Task.ConfigureAwait(false);
        if (lead.Lost.IsCancellationRequested)
            _log.Info("This process has lost the leadership of {0} (fencing token {1}).", _path, lead.FencingToken);
    }

    private void OnFailed(Exception why)
    {
        switch (why)
        {
            case ZabException { Error: ZabError.ConnectionLoss or ZabError.OperationTimeout or ZabError.NoNode } e:
                // Somebody deleted the ticket, or the servers have no leader: that passes.
                _log.Warning("Could not join the election {0}; retrying: {1}", _path, e.Message);
                Timers.StartSingleTimer("again", new TryAgain(), _backoff.Next());
                break;
            case ZabException e:
                _candidate.Tell(new LeadershipOver(_path, e.Error), Self);
                Context.Stop(Self);
                break;
            case ObjectDisposedException:
                OnFailed(ZabException.For(ZabError.SessionExpired));
                break;
            case var e:
                _log.Error(e, "The election {0} has failed.", _path);
                _candidate.Tell(new LeadershipOver(_path, null), Self);
                Context.Stop(Self);
                break;
        }
    }
}
