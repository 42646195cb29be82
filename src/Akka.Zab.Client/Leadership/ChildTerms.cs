using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>
/// Runs the terms of one instance of a <see cref="LeaderManager"/>, and the pauses between them. The election's loop
/// owns each <see cref="Hold"/>, because an actor that stops drops its messages.
/// </summary>
internal sealed class ChildTerms(
    ZabElection election, IActorRef manager, ILoggingAdapter log, TimeProvider time, SingletonCandidate? singleton,
    CancellationToken stopped)
{
    private readonly RejoinPauses _pauses = singleton?.Pauses ?? new();
    private (TimeSpan Length, bool HasFailed) _lastTerm;

    /// <summary>Completes when the manager has stopped or its sessions were disposed, and nothing is held.</summary>
    public Task RunAsync() =>
        election.RunTermsAsync((hold, _) => LeadAsync(hold), new RetryPolicy(RetryScope.Expiry), stopped, PauseAsync);

    private async Task LeadAsync(Hold hold)
    {
        var (began, elected) = (time.GetTimestamp(), new Elected(hold));
        // A loss must not answer for the manager, which may be starting the child.
        using var abandoned = stopped.Register(() => elected.Child.TrySetResult(null));
        log.Info("This process leads {0} (fencing token {1}).", election.Path, hold.FencingToken);
        manager.Tell(elected, ActorRefs.NoSender);
        // Nothing cancels this wait, or the successor would lead beside the child.
        if (await elected.Child.Task.ConfigureAwait(false) is { } child)
            await child.WatchAsync(CancellationToken.None).ConfigureAwait(false);
        if (hold.Lost.IsCancellationRequested) Candidacy.LogLoss(log, election.Path, hold);
        _lastTerm = (time.GetElapsedTime(began), hold.IsHeld && !stopped.IsCancellationRequested);
    }

    private async Task<bool> PauseAsync(Exception? failure, bool isUnreleased)
    {
        if (stopped.IsCancellationRequested && failure is not (null or NoAuthException)) return false;
        if (failure is ObjectDisposedException)
        {
            log.Info("The candidate leaves the election {0}, because its sessions were disposed.", election.Path);
            ((IInternalActorRef)manager).Stop();
            return false;
        }
        if (failure is not null)
        {
            log.Warning(
                "Could not {0} the election {1}{2}: {3}", isUnreleased ? "release the lock node in" : "join",
                election.Path, stopped.IsCancellationRequested ? "" : "; retrying", failure.Message);
        }
        if (failure is NoAuthException) singleton?.Report(new SingletonProxy.Refused(failure.Message));
        var pause = _pauses.After(_lastTerm.Length);
        if (_lastTerm.HasFailed && pause > RejoinPauses.Short)
            singleton?.Report(new SingletonProxy.OwnInstanceFailed());
        _lastTerm = default;
        await Task.Delay(pause, time, stopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stopped.IsCancellationRequested;
    }

    /// <summary>Asks the manager to start the child of a term.</summary>
    internal sealed record Elected(Hold Hold) : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        /// <summary>The answer: the child, or null if the term has none.</summary>
        public TaskCompletionSource<IActorRef?> Child { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
