using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>The successive sessions of a client actor. Each starts with the credentials that were added to earlier ones.</summary>
internal sealed class ActorSessions
{
    private static readonly ConditionalWeakTable<IActorRef, ActorSessions> ByActor = [];

    private readonly ZabSessions _sessions;
    private readonly bool _isShared;
    private volatile ImmutableList<AddAuth> _credentials = [];

    /// <param name="system">The actor system of the client actor.</param>
    /// <param name="connect">Returns a client with a live session.</param>
    /// <param name="servers">Names the servers in errors.</param>
    /// <param name="isShared">True if other code owns the clients.</param>
    public ActorSessions(
        ActorSystem system, Func<CancellationToken, Task<ZabClient>> connect, string servers, bool isShared)
    {
        (Servers, _isShared) = (servers, isShared);
        _sessions = new ZabSessions(async cancellationToken =>
        {
            await Healed.WaitAsync(cancellationToken).ConfigureAwait(false);
            var client = await connect(cancellationToken).ConfigureAwait(false);
            SystemClients.Add(system, client);
            foreach (var auth in _credentials) Authenticate(client, auth);
            return client;
        })
        { WarnsOnStandardError = false };
    }

    public string Servers { get; }

    public SessionSource Source => new(token => new ValueTask<ZabClient>(GetAsync(token)));

    /// <summary>Delays every new session while a test has cut the actor off.</summary>
    public Task Healed { get; set; } = Task.CompletedTask;

    /// <summary>Returns the sessions of a client actor, for a test's faults; null for any other actor.</summary>
    public static ActorSessions? Of(IActorRef actor) => ByActor.TryGetValue(actor, out var sessions) ? sessions : null;

    public void Register(IActorRef actor) => ByActor.Add(actor, this);

    public Task<ZabClient> GetAsync(CancellationToken cancellationToken) => Task.Run(
        () => _sessions.GetAsync(cancellationToken).AsTask(), cancellationToken);

    public void Remember(AddAuth auth)
    {
        if (!_credentials.Contains(auth)) _credentials = _credentials.Add((AddAuth)MessageCopy.Of(auth));
    }

    public Task CloseAsync() => _isShared ? Task.CompletedTask : _sessions.DisposeAsync().AsTask();

    private static void Authenticate(ZabClient client, AddAuth auth) => client.Send(new InlineCall(auth, reply =>
    {
        if (reply is ErrorReply { Error: ZabError.ConnectionLoss }) Authenticate(client, auth);
    }));
}
