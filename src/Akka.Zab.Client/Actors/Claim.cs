using Akka.Actor;

namespace Akka.Zab.Client.Actors;

/// <summary>What the claims of a client actor share.</summary>
/// <param name="Self">The client actor.</param>
/// <param name="Sessions">Its sessions.</param>
/// <param name="Options">Its limits.</param>
internal sealed record ClaimContext(IActorRef Self, ActorSessions Sessions, ZabClientActorOptions Options);

/// <summary>
/// What one actor holds, awaits or follows. It runs outside the client actor, so that a loss is reported without delay.
/// </summary>
internal abstract class Claim(ClaimContext context)
{
    // The source is never disposed, because it has no timer and may be cancelled at any time.
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isOwnerGone;

    /// <summary>Completes when nothing is held or awaited any more; fails if the release does.</summary>
    public Task Finished { get; private set; } = Task.CompletedTask;

    /// <summary>Completes when the owner's next claim on the same path may start. Never fails.</summary>
    public Task Vacated { get; private set; } = Task.CompletedTask;

    public bool IsStopped => _stop.IsCancellationRequested;

    protected ClaimContext Context => context;

    /// <summary>True if the claim was stopped because the client actor stops.</summary>
    protected bool IsAbandoned { get; private set; }

    /// <summary>The time between <see cref="Finished"/> and <see cref="Vacated"/>.</summary>
    protected virtual TimeSpan SuccessorDelay => TimeSpan.Zero;

    /// <param name="previous">The owner's earlier claim on the same path, which must not be in the way.</param>
    public void Start(Task previous)
    {
        Finished = Task.Run(async () =>
        {
            await previous.ConfigureAwait(false);
            await RunAsync(_stop.Token).ConfigureAwait(false);
        });
        Vacated = VacateAsync();
    }

    /// <summary>Stops the claim of an owner that has stopped.</summary>
    public void Forget()
    {
        _isOwnerGone = true;
        Stop(isAbandoned: false);
    }

    public void Stop(bool isAbandoned)
    {
        if (IsStopped) return;
        IsAbandoned = isAbandoned;
        _stop.Cancel();
    }

    /// <summary>Handles the same request again, as a restarted owner sends it. Returns false if this claim is ending.</summary>
    /// <param name="repeat">The claim of the new request, which has this type and is not started.</param>
    /// <param name="sender">The sender of the new request.</param>
    public bool TryRepeat(Claim repeat, IActorRef sender) => !IsStopped && Repeat(repeat, sender);

    protected abstract bool Repeat(Claim repeat, IActorRef sender);

    protected abstract Task RunAsync(CancellationToken stop);

    /// <summary>Returns the failure of a request whose claim was stopped.</summary>
    protected OperationCanceledException Withdrawn(string subject) => new(
        $"{subject} has ended, because "
        + $"{(IsAbandoned ? "the client actor has stopped" : "its owner released it or stopped")}.");

    private async Task VacateAsync()
    {
        await Finished.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_isOwnerGone) await Task.Delay(SuccessorDelay, context.Options.Time).ConfigureAwait(false);
    }
}
