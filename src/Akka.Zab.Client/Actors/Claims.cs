using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Client.Actors;

/// <summary>The kinds of <see cref="Claim"/>, of which an actor can have one each on a path.</summary>
internal enum ClaimKind
{
    Lock,
    Election,
    Group,
    Subtree,
    Leader,
}

/// <summary>The claims of a client actor, by owner.</summary>
/// <param name="self">The client actor, which passes each <see cref="Ended"/> to <see cref="OnEnded"/>.</param>
internal sealed class Claims(IActorRef self)
{
    private readonly Dictionary<Key, Claim> _claims = [];
    private readonly SetIndex<IActorRef, Key> _byOwner = new();

    /// <summary>Starts a claim, unless the owner already has one with this key.</summary>
    public void Start(Key key, IActorRef sender, Claim claim)
    {
        if (_claims.TryGetValue(key, out var earlier) && earlier.TryRepeat(claim, sender)) return;
        _claims[key] = claim;
        _byOwner.Add(key.Owner, key);
        claim.Start(earlier?.Vacated ?? Task.CompletedTask);
        claim.Vacated.PipeTo(self, success: () => new Ended(key, claim));
    }

    /// <summary>Stops the claims with these keys, and answers when they have been released.</summary>
    public void Stop(Key[] keys, object request, IActorRef sender, object answer)
    {
        var claims = keys.Where(_claims.ContainsKey).Select(key => _claims[key]).ToList();
        if (claims.Count == 0)
        {
            sender.Answer(answer, self);
            return;
        }
        foreach (var claim in claims) claim.Stop(isAbandoned: false);
        Task.WhenAll(claims.Select(static claim => claim.Finished)).ContinueWith(
            finished => sender.Answer(
                finished.Exception is { } failure ? new Status.Failure(failure.InnerExceptions[0], request) : answer,
                self),
            TaskScheduler.Default);
    }

    /// <summary>Stops the claims of an actor that has stopped.</summary>
    public void Forget(IActorRef owner)
    {
        foreach (var key in _byOwner[owner]) _claims[key].Forget();
    }

    /// <summary>Stops all claims, because the client actor stops. Holders have been told when this returns.</summary>
    public void Abandon()
    {
        foreach (var claim in _claims.Values) claim.Stop(isAbandoned: true);
    }

    /// <summary>Completes when the claims of user actors, and those that were stopped, have finished.</summary>
    public Task WhenReleased() => Task.WhenAll(_claims
        .Where(static pair => pair.Key.Owner.IsUserActor() || pair.Value.IsStopped)
        .Select(static pair => pair.Value.Finished));

    public void OnEnded(Ended ended)
    {
        if (_claims.GetValueOrDefault(ended.Key) != ended.Claim) return;
        _claims.Remove(ended.Key);
        _byOwner.Remove(ended.Key.Owner, ended.Key);
    }

    internal readonly record struct Key(IActorRef Owner, string Path, ClaimKind Kind);

    internal sealed record Ended(Key Key, Claim Claim) : IDeadLetterSuppression, INoSerializationVerificationNeeded;
}
