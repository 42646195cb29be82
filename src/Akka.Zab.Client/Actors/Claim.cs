using Akka.Actor;

namespace Akka.Zab.Client.Actors;

/// <summary>What the claims of a client actor share.</summary>
/// <param name="Self">The client actor.</param>
/// <param name="Sessions">Its sessions.</param>
/// <param name="Options">Its limits.</param>
internal sealed record ClaimContext(IActorRef Self, ActorSessions Sessions, ZabClientActorOptions Options);

/// <summary>A lock or a candidacy of one actor. It runs outside the client actor, so that a loss is reported without delay.</summary>
internal abstract class Claim(ClaimContext context)
{
    // The source is never disposed, because it has no timer and may be cancelled at any time.
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Completes when nothing is held or awaited any more; fails if the release does.</summary>
    public Task Finished { get; private set; } = Task.CompletedTask;

    public bool IsStopped => _stop.IsCancellationRequested;

    protected ClaimContext Context => context;

    /// <summary>True if the claim was stopped because the client actor stops.</summary>
    protected bool IsAbandoned { get; private set; }

    /// <param name="previous">The owner's earlier claim on the same path, which must not be in the way.</param>
    public void Start(Task previous) => Finished = Task.Run(async () =>
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RunAsync(_stop.Token).ConfigureAwait(false);
    });

    public void Stop(bool isAbandoned)
    {
        if (IsStopped) return;
        IsAbandoned = isAbandoned;
        _stop.Cancel();
    }

    /// <summary>Handles the same request again, as a restarted owner sends it. Returns false if this claim is ending.</summary>
    public bool TryRepeat(IActorRef sender) => !IsStopped && Repeat(sender);

    protected abstract bool Repeat(IActorRef sender);

    protected abstract Task RunAsync(CancellationToken stop);
}
