using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.TestKit;

/// <summary>Finds the sessions of client actors, and keeps those that are cut off from opening another.</summary>
internal sealed class ActorLinks
{
    private readonly ConcurrentDictionary<ActorSessions, (ZabClient Client, TaskCompletionSource Healed)> _cut = [];

    public static ActorSessions SessionsOf(IActorRef clientActor)
    {
        ArgumentNullException.ThrowIfNull(clientActor);
        var sessions = ActorSessions.Of(clientActor) ?? throw new ArgumentException(
            $"{clientActor.Path} is not a client actor. Pass the result of ZabClientActor.Start.", nameof(clientActor));
        return ((ActorRefWithCell)clientActor).Underlying.IsTerminated
            ? throw new InvalidOperationException($"The client actor {clientActor.Path} has stopped. Start another.")
            : sessions;
    }

    /// <summary>Returns the actor's current client, and waits for one if necessary.</summary>
    public Task<ZabClient> ClientAsync(ActorSessions sessions, CancellationToken cancellationToken) =>
        _cut.TryGetValue(sessions, out var cut) && TestClients.HasEnded(cut.Client)
            ? throw new InvalidOperationException("The client actor is cut off, and its session has ended. Call Heal.")
            : sessions.GetAsync(cancellationToken).WaitAsync(ServerSystems.Timeout, cancellationToken);

    public bool IsCut(ActorSessions sessions) => _cut.ContainsKey(sessions);

    public void Cut(ActorSessions sessions, ZabClient client)
    {
        var healed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_cut.TryAdd(sessions, (client, healed))) sessions.Healed = healed.Task;
    }

    public void Heal()
    {
        foreach (var sessions in _cut.Keys)
            if (_cut.TryRemove(sessions, out var cut)) cut.Healed.SetResult();
    }
}
