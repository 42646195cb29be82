using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Pages.Znodes;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Microsoft.AspNetCore.Components.Authorization;

namespace Akka.Zab.Pages.Frame;

/// <summary>The user of an open page. The ACLs apply to their reads and writes as to any client's.</summary>
internal sealed class Visitor(PortContext context, AuthenticationStateProvider login)
{
    const string TimedOut = "The request timed out. It may still be applied.";

    static readonly TimeSpan _shortWait = TimeSpan.FromMilliseconds(50);
    static readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);
    static readonly TimeSpan _operationTimeout = TimeSpan.FromSeconds(10);

    Caller? _caller;
    Identities? _who;

    /// <summary>Returns the user name or certificate subject; null without a login.</summary>
    public async Task<string?> UserAsync() => await CallerAsync().ConfigureAwait(false) switch
    {
        { Credentials: { } credentials } => DigestId.Of(credentials).Split(':')[0],
        var caller => caller.Certificate,
    };

    /// <summary>True if the settings allow reconfiguration.</summary>
    public bool MayChangeMembers => context.Member.Settings.Reconfigurable;

    /// <summary>True if the server answers reads without a quorum.</summary>
    public bool HasReadOnlyMode => context.Member.Settings.Peer.ReadOnlyAfter is not null;

    /// <summary>Returns this server's current tree, as far as the user may read it.</summary>
    /// <exception cref="AskTimeoutException">The member did not respond.</exception>
    public async Task<VisibleTree> ReadAsync()
    {
        var who = _who ??= Recognize(await CallerAsync().ConfigureAwait(false));
        var actors = await context.Member.Actors.ConfigureAwait(false);
        var now = await actors.Replica.Ask<TreeSnapshot>(new GetTree(), _timeout).ConfigureAwait(false);
        return new VisibleTree(now.Tree, who, context.Member.Settings.Peer.Rules.DenyOpen);
    }

    /// <summary>Returns the watches of this server's clients.</summary>
    public async Task<IReadOnlyList<WatchOfSession>> WatchesAsync()
    {
        var actors = await context.Member.Actors.ConfigureAwait(false);
        return (await actors.Replica.Ask<WatchesOfSessions>(new GetWatches(), _timeout).ConfigureAwait(false)).Watches;
    }

    /// <summary>Runs an operation in the user's own session.</summary>
    /// <exception cref="ZabException">The operation failed.</exception>
    public async Task<T> UseAsync<T>(Func<ZabClient, Task<T>> use) =>
        await context.Sessions.UseAsync(await CallerAsync().ConfigureAwait(false), use).ConfigureAwait(false);

    /// <summary>Runs a write in the user's own session.</summary>
    /// <returns>The error message; null on success.</returns>
    public async Task<string?> TryAsync(Func<ZabClient, Task> act)
    {
        try
        {
            return await UseAsync(async zab =>
            {
                await act(zab).WaitAsync(_operationTimeout).ConfigureAwait(false);
                return (string?)null;
            }).ConfigureAwait(false);
        }
        catch (NoAuthException e) when (_caller is { IsAnonymous: true })
        {
            return $"{e.Message} You are not logged in.";
        }
        catch (ZabException e)
        {
            return e.Message;
        }
        catch (TimeoutException)
        {
            return TimedOut;
        }
    }

    /// <summary>Closes a client's session, with the same effect as its expiry.</summary>
    /// <returns>The error message; null on success.</returns>
    public async Task<string?> TryEndAsync(long session)
    {
        if (!(await ReadAsync().ConfigureAwait(false)).MayEnd(session))
            return "To close this session you must be the superuser, or have DELETE permission on all its ephemeral znodes.";
        context.Log.Info("Session 0x{0:x} is closed from the console by {1}", session, await UserAsync().ConfigureAwait(false) ?? _caller!.Remote);
        var actors = await context.Member.Actors.ConfigureAwait(false);
        actors.Peer.Tell(new SubmitWrites(session, [new NumberedWrite(0, new CloseSession())], _who));
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < _operationTimeout; await Task.Delay(_shortWait).ConfigureAwait(false))
            if (!(await ReadAsync().ConfigureAwait(false)).Has(session)) return null;
        return TimedOut;
    }

    async Task<Caller> CallerAsync() =>
        _caller ??= CallerIdentity.Of((await login.GetAuthenticationStateAsync().ConfigureAwait(false)).User);

    Identities Recognize(Caller caller)
    {
        var settings = context.Member.Settings.Sessions;
        var who = ClientIdentities.Of(caller.Remote, caller.Certificate, settings.SuperCertificate);
        if (caller.Credentials is { } credentials) who = ClientIdentities.With(who, credentials, settings.SuperDigest);
        // A user who lacks a required authentication scheme gets no identities.
        if (settings.RequiredSchemes.Count > 0 && !settings.RequiredSchemes.Any(who.Has)) return Identities.None;
        return settings.SkipAcl ? ClientIdentities.AsSuper(who) : who;
    }
}

/// <summary>A snapshot of the tree, read with one user's permissions.</summary>
internal sealed class VisibleTree(ZnodeTree tree, Identities who, bool denyOpen) : ITreeListing
{
    /// <summary>The last transaction in the snapshot.</summary>
    public long Zxid => tree.LastZxid;

    public long Count => tree.Count;

    /// <summary>The open sessions and their ephemeral znodes, as the <c>dump</c> command lists them.</summary>
    public IEnumerable<(long Id, int TimeoutMs, IReadOnlyList<string> Owns)> Sessions =>
        tree.Sessions.Select(session => (session.Key, session.Value.TimeoutMs, tree.EphemeralsOf(session.Key)));

    public int SessionCount => tree.SessionCount;

    /// <summary>True if the session is open.</summary>
    public bool Has(long session) => tree.TryGetSession(session, out _);

    /// <summary>
    /// True for the superuser, and for a user with DELETE permission on all of the session's ephemeral znodes. Only the superuser may
    /// close a session that has none, because no ACL applies to it.
    /// </summary>
    public bool MayEnd(long session) => who.IsSuper || (tree.EphemeralsOf(session) is { Count: > 0 } owns && owns.All(
        path => tree.TryGet(path[..Math.Max(1, path.LastIndexOf('/'))], out var parent)
            && AclRules.Permits(parent.Acl, Permissions.Delete, who, denyOpen)));

    /// <summary>Executes a read. A failure is returned as an <see cref="ErrorReply"/>.</summary>
    public Reply Read(ReadRequest request) => tree.Read(request, who, denyOpen);

    public Stat? StatOf(string path) => Read(new Exists(path)) is StatReply reply ? reply.Stat : null;

    public IReadOnlyList<string> NamesIn(string path) => Read(new GetChildren(path)) is ChildrenReply reply ? reply.Names : [];

    /// <summary>Returns the data and the stat; null if the znode is missing or not readable.</summary>
    public DataReply? DataOf(string path) => Read(new GetData(path)) as DataReply;
}
