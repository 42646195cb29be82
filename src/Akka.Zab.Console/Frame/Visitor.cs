using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Microsoft.AspNetCore.Components.Authorization;

namespace Akka.Zab.Pages.Frame;

/// <summary>Who has opened a page. What he reads and writes is judged by the ACLs as for any client.</summary>
internal sealed class Visitor(PortContext context, AuthenticationStateProvider login)
{
    const string NoAnswer = "There was no answer in time. It may still be done.";

    static readonly TimeSpan _glance = TimeSpan.FromMilliseconds(50);
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(3);
    static readonly TimeSpan _longest = TimeSpan.FromSeconds(10);

    Caller? _caller;
    Identities? _who;

    /// <summary>The user as whom he has logged in; null if he has not.</summary>
    public async Task<string?> UserAsync() => await CallerAsync().ConfigureAwait(false) switch
    {
        { Credentials: { } credentials } => DigestId.Of(credentials).Split(':')[0],
        var caller => caller.Certificate,
    };

    /// <summary>Whether the settings let anybody change the members while the ensemble runs.</summary>
    public bool MayChangeMembers => context.Member.Settings.Reconfigurable;

    /// <summary>What this server holds now, as far as he may see it.</summary>
    /// <exception cref="AskTimeoutException">It did not answer.</exception>
    public async Task<VisibleTree> ReadAsync()
    {
        var who = _who ??= Recognize(await CallerAsync().ConfigureAwait(false));
        var actors = await context.Member.Actors.ConfigureAwait(false);
        var now = await actors.Replica.Ask<TreeSnapshot>(new GetTree(), _patience).ConfigureAwait(false);
        return new VisibleTree(now.Tree, who, context.Member.Settings.Peer.Rules.DenyOpen);
    }

    /// <summary>Whose clients of this server are told when a znode changes.</summary>
    public async Task<IReadOnlyList<WatchOfSession>> WatchesAsync()
    {
        var actors = await context.Member.Actors.ConfigureAwait(false);
        return (await actors.Replica.Ask<WatchesOfSessions>(new GetWatches(), _patience).ConfigureAwait(false)).Watches;
    }

    /// <summary>Does something in his name.</summary>
    /// <returns>Why it could not be done; null if it was.</returns>
    public async Task<string?> TryAsync(Func<ZabClient, Task> act)
    {
        try
        {
            return await context.Sessions.UseAsync(await CallerAsync().ConfigureAwait(false), async zab =>
            {
                await act(zab).WaitAsync(_longest).ConfigureAwait(false);
                return (string?)null;
            }).ConfigureAwait(false);
        }
        catch (NoAuthException e) when (_caller is { IsAnonymous: true })
        {
            return $"{e.Message} You have not logged in.";
        }
        catch (ZabException e)
        {
            return e.Message;
        }
        catch (TimeoutException)
        {
            return NoAnswer;
        }
    }

    /// <summary>Ends a client's session, as its silence would.</summary>
    /// <returns>Why it could not be done; null if it was.</returns>
    public async Task<string?> TryEndAsync(long session)
    {
        if (!(await ReadAsync().ConfigureAwait(false)).MayEnd(session))
            return "Only the superuser may end it, and whoever may delete all that it owns.";
        context.Log.Info("Session 0x{0:x} is ended in the console by {1}", session, await UserAsync().ConfigureAwait(false) ?? _caller!.Remote);
        var actors = await context.Member.Actors.ConfigureAwait(false);
        actors.Peer.Tell(new SubmitWrites(session, [new NumberedWrite(0, new CloseSession())]));
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < _longest; await Task.Delay(_glance).ConfigureAwait(false))
            if (!(await ReadAsync().ConfigureAwait(false)).Has(session)) return null;
        return NoAnswer;
    }

    async Task<Caller> CallerAsync() =>
        _caller ??= CallerIdentity.Of((await login.GetAuthenticationStateAsync().ConfigureAwait(false)).User);

    Identities Recognize(Caller caller)
    {
        var settings = context.Member.Settings.Sessions;
        var who = Recognition.Of(caller.Remote, caller.Certificate, settings.SuperCertificate);
        if (caller.Credentials is { } credentials) who = Recognition.With(who, credentials, settings.SuperDigest);
        // Whom the settings ask for more than that sees nothing.
        if (settings.RequiredSchemes.Count > 0 && !settings.RequiredSchemes.Any(who.Has)) return Identities.None;
        return settings.SkipAcl ? Recognition.AsSuper(who) : who;
    }
}

/// <summary>The tree at one moment, with what somebody may read of it.</summary>
internal sealed class VisibleTree(ZnodeTree tree, Identities who, bool denyOpen)
{
    /// <summary>The last transaction in it.</summary>
    public long Zxid => tree.LastZxid;

    public long Count => tree.Count;

    /// <summary>The open sessions with what each owns, as the command <c>dump</c> tells it.</summary>
    public IEnumerable<(long Id, int TimeoutMs, IReadOnlyList<string> Owns)> Sessions =>
        tree.Sessions.Select(session => (session.Key, session.Value.TimeoutMs, tree.EphemeralsOf(session.Key)));

    public int SessionCount => tree.SessionCount;

    /// <summary>Whether a session is open.</summary>
    public bool Has(long session) => tree.TryGetSession(session, out _);

    /// <summary>
    /// Whether he may end a session, which deletes all that it owns. One that owns nothing is the superuser's affair: there is
    /// nothing that lets anybody else.
    /// </summary>
    public bool MayEnd(long session) => who.IsSuper || (tree.EphemeralsOf(session) is { Count: > 0 } owns && owns.All(
        path => tree.TryGet(path[..Math.Max(1, path.LastIndexOf('/'))], out var parent)
            && AclRules.Permits(parent.Acl, Permissions.Delete, who, denyOpen)));

    /// <summary>What a read is answered; a refusal is an <see cref="ErrorReply"/>.</summary>
    public Reply Read(ReadRequest request) => tree.Read(request, who, denyOpen);

    /// <summary>Null where there is none, or he may not know.</summary>
    public Stat? StatOf(string path) => Read(new Exists(path)) is StatReply reply ? reply.Stat : null;

    /// <summary>Names in their order; none where there are none, or he may not know.</summary>
    public IReadOnlyList<string> NamesIn(string path) => Read(new GetChildren(path)) is ChildrenReply reply ? reply.Names : [];

    /// <summary>Data and stat; null where there is none, or he may not know.</summary>
    public DataReply? DataOf(string path) => Read(new GetData(path)) as DataReply;
}
