using Akka.Actor;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Admin.Znodes;

/// <summary>
/// A session for each who asks, so that the ensemble judges his requests as those of any client. It is closed when he has
/// not asked for anything for a while.
/// </summary>
internal sealed class CallerSessions(ActorSystem system, MemberActors member) : IAsyncDisposable
{
    const int Most = 100;

    static readonly TimeSpan _idle = TimeSpan.FromSeconds(30);
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(3);

    readonly Lock _lock = new();
    readonly Dictionary<string, Session> _sessions = new(StringComparer.Ordinal);

    sealed class Session(string key, Task<ZabClient> client)
    {
        public readonly string Key = key;
        public readonly Task<ZabClient> Client = client;
        public int Users;
        public int Uses;
    }

    /// <summary>Does something in the caller's session.</summary>
    /// <exception cref="ThrottledException">Too many others have one.</exception>
    /// <exception cref="ZabException">What the ensemble says.</exception>
    public async Task<T> UseAsync<T>(Caller caller, Func<ZabClient, Task<T>> use)
    {
        var session = Take(caller);
        try
        {
            return await use(await session.Client.ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SessionExpiredException || !session.Client.IsCompletedSuccessfully)
        {
            lock (_lock) Remove(session);
            throw;
        }
        finally
        {
            Leave(session);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Session[] all;
        lock (_lock)
        {
            all = [.. _sessions.Values];
            _sessions.Clear();
        }
        await Task.WhenAll(all.Select(CloseAsync)).ConfigureAwait(false);
    }

    Session Take(Caller caller)
    {
        lock (_lock)
        {
            if (!_sessions.TryGetValue(caller.Key, out var session))
            {
                if (_sessions.Count >= Most) throw new ThrottledException();
                _sessions.Add(caller.Key, session = new Session(caller.Key, ConnectAsync(caller)));
            }
            session.Users++;
            session.Uses++;
            return session;
        }
    }

    Task<ZabClient> ConnectAsync(Caller caller) => ZabClient.ConnectAsync(
        system, new CallerTransport(member, caller),
        new ZabClientOptions
        {
            ConnectTimeout = _patience,
            AllowReadOnly = true,
            Credentials = caller.Credentials is { } credentials ? [new AddAuth("digest", credentials)] : [],
        },
        CancellationToken.None);

    void Leave(Session session)
    {
        lock (_lock)
        {
            session.Users--;
            if (session.Users == 0) _ = CloseLaterAsync(session, session.Uses);
        }
    }

    async Task CloseLaterAsync(Session session, int uses)
    {
        await Task.Delay(_idle).ConfigureAwait(false);
        lock (_lock)
        {
            if (session.Uses != uses) return;
            Remove(session);
        }
        await CloseAsync(session).ConfigureAwait(false);
    }

    void Remove(Session session)
    {
        if (_sessions.TryGetValue(session.Key, out var current) && current == session) _sessions.Remove(session.Key);
    }

    static async Task CloseAsync(Session session)
    {
        try
        {
            var client = await session.Client.ConfigureAwait(false);
            await client.DisposeAsync().AsTask().WaitAsync(_patience).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ZabException or TimeoutException)
        {
            // It was never open, or ends with its timeout.
        }
    }
}
