using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>Keeps an actor in an election, across sessions, until the claim is stopped.</summary>
internal sealed class ElectionClaim(ClaimContext context, JoinElection request, ILoggingAdapter log) : Claim(context)
{
    private readonly Lock _lock = new();
    private BecomeLeader? _leading;
    private bool _isOver;

    protected override bool Repeat(IActorRef sender)
    {
        lock (_lock)
        {
            if (_leading is not null) Tell(_leading);
            return !_isOver;
        }
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                var hold = await RetryAsync(() => LeadAsync(stop), static () => true, stop).ConfigureAwait(false);
                await using var _ = hold.ConfigureAwait(false);
                if (!hold.IsHeld || stop.IsCancellationRequested) continue;
                Tell(new BecomeLeader(request.Path, hold.FencingToken) { LockNode = hold.Path });
                await UntilEndedAsync(hold, () => Tell(new LostLeadership(request.Path, hold.FencingToken)), stop).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            log.Warning("{0} has left the election {1}: {2}", request.Candidate.Path, request.Path, e.Message);
            Tell(new LeadershipOver(request.Path, (e as ZabException)?.Error));
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or SessionExpiredException)
        {
            // The claim was stopped while it waited.
        }
        if (IsAbandoned) Tell(new LeadershipOver(request.Path, ZabError.SessionExpired));
    }

    private async Task<Hold> LeadAsync(CancellationToken stop)
    {
        var client = await Context.Sessions.GetAsync(stop).ConfigureAwait(false);
        var election = new ZabElection(client, request.Path, request.Id ?? request.Candidate.Path.ToString());
        return await election.LeadAsync(stop).ConfigureAwait(false);
    }

    private void Tell(object message)
    {
        lock (_lock)
        {
            (_leading, _isOver) = (message as BecomeLeader, message is LeadershipOver);
            request.Candidate.Tell(message, Context.Self);
        }
    }
}
