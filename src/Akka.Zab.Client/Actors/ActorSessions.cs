using System.Collections.Immutable;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>The successive sessions of a client actor. Each starts with the credentials that were added to earlier ones.</summary>
internal sealed class ActorSessions
{
    private readonly ZabSessions _sessions;
    private readonly bool _isShared;
    private volatile ImmutableList<AddAuth> _credentials = [];

    /// <param name="connect">Returns a client with a live session.</param>
    /// <param name="servers">Names the servers in errors.</param>
    /// <param name="isShared">True if other code owns the clients.</param>
    public ActorSessions(Func<CancellationToken, Task<ZabClient>> connect, string servers, bool isShared)
    {
        (Servers, _isShared) = (servers, isShared);
        _sessions = new ZabSessions(async cancellationToken =>
        {
            var client = await connect(cancellationToken).ConfigureAwait(false);
            foreach (var auth in _credentials) Authenticate(client, auth);
            return client;
        })
        { WarnsOnStandardError = false };
    }

    public string Servers { get; }

    public SessionSource Source => new(token => new ValueTask<ZabClient>(GetAsync(token)));

    public Task<ZabClient> GetAsync(CancellationToken cancellationToken) => Task.Run(
        () => _sessions.GetAsync(cancellationToken).AsTask(), cancellationToken);

    public void Remember(AddAuth auth)
    {
        if (!_credentials.Exists(auth.IsSame)) _credentials = _credentials.Add((AddAuth)MessageCopy.Of(auth));
    }

    public Task CloseAsync() => _isShared ? Task.CompletedTask : _sessions.DisposeAsync().AsTask();

    private static void Authenticate(ZabClient client, AddAuth auth) => client.Send(new InlineCall(auth, reply =>
    {
        if (reply is ErrorReply { Error: ZabError.ConnectionLoss }) Authenticate(client, auth);
    }));
}
