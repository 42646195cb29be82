using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Sessions;

/// <summary>Logs the refusals that a client's retry cannot avoid, for all sessions of a server. Thread-safe.</summary>
internal sealed class RefusalLog
{
    private readonly LimitedLog _limit = new(NoLogger.Instance, TimeProvider.System);

    /// <summary>Logs a reply if it is such a refusal. The leader logs quotas and a full tree.</summary>
    public void Note(Reply reply, SessionOpening client, IActorContext context)
    {
        var error = reply switch { ErrorReply one => one.Error, MultiReply multi => multi.Error, _ => ZabError.Ok };
        if (Explain(error) is not { } why) return;
        var text = $"A request of session 0x{client.SessionId:x} from {ClientText.Address(client.Remote)} is refused "
            + $"with {error}: {why}.";
        if (_limit.Admit(why, text, ClientText.Host(client.Remote)) is { } line)
            context.GetLogger().Warning("{0}", line);
    }

    /// <summary>Logs that a connection ends because of <see cref="OutputBudget"/>.</summary>
    public void NoteOverflow(SessionOpening client, long limit, IActorContext context)
    {
        var text = $"Session 0x{client.SessionId:x} from {ClientText.Address(client.Remote)} is disconnected: over "
            + $"{Display.Bytes(limit)} of replies and events wait for clients, and it has the most of them. "
            + "Make the client read faster or watch less, or give the server more memory.";
        if (_limit.Admit(nameof(OutputOverflow), text, ClientText.Host(client.Remote)) is { } line)
            context.GetLogger().Warning("{0}", line);
    }

    /// <summary>Logs that a connection ends because of <see cref="SessionServices.AkkaRestores"/>.</summary>
    public void NoteRestoreOverflow(SessionOpening client, IActorContext context)
    {
        var text = $"Session 0x{client.SessionId:x} from {ClientText.Address(client.Remote)} is disconnected: the "
            + "watches that Akka clients are restoring at once exceed akka.zab.memory.max-watches. The client will "
            + "try again. If this lasts, watch less, or give the server more memory.";
        if (_limit.Admit(nameof(SetWatches), text, ClientText.Host(client.Remote)) is { } line)
            context.GetLogger().Warning("{0}", line);
    }

    private static string? Explain(ZabError error) => error switch
    {
        ZabError.SessionClosedRequireAuth => "it has no login of akka.zab.acl.required-schemes",
        ZabError.AuthFailed =>
            "its authentication scheme is unknown or off, or the names of its connection's logins exceed 64 KiB",
        ZabError.InvalidAcl => "its ACL is malformed, needs a login, or is open despite akka.zab.acl.deny-open",
        ZabError.MarshallingError => "it is malformed or too large (see max-request in reference.conf)",
        ZabError.ThrottledOp => "too many requests or bytes are in flight (akka.zab.max-outstanding-requests)",
        ZabError.Unimplemented => "this ensemble lacks the operation; TTL znodes need akka.zab.extended-types",
        ZabError.EphemeralOnLocalSession => "akka.zab.sessions.local-upgrade is off",
        ZabError.ReconfigDisabled => "akka.zab.reconfig is off",
        _ => null,
    };
}
