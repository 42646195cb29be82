using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// A session that only this server knows. This server answers the close of such a session itself, and refuses every write
/// while there is no leader. A request that would leave something of the session in the tree makes it a session of the
/// ensemble first, if the settings allow that.
/// </summary>
internal sealed partial class SessionActor
{
    private bool _local;

    /// <summary>The reply to a write that does not go to the leader; null for one that does.</summary>
    private Reply? AnswerLocally(WriteRequest write)
    {
        if (write is CloseSession)
        {
            Context.Parent.Tell(new LocalSessionClosed(_sessionId));
            return DoneReply.Instance;
        }
        if (_opening.ReadOnly) return new ErrorReply(ZabError.NotReadOnly);
        // Without upgrades the leader refuses it, in its turn.
        if (_settings.LocalSessionsUpgrade && LocalRules.MakesEphemeral(write)) Upgrade();
        return null;
    }

    /// <summary>
    /// The session becomes one of the ensemble's, with the same id and secret. The transaction that opens it goes to the
    /// leader after the requests before, and before the request that needs it. Nobody waits for its answer.
    /// </summary>
    private void Upgrade()
    {
        ForwardRequests();
        _local = false;
        _record?.IsLocal = false;
        _writes.Add(new NumberedWrite(0, new OpenSession(_sessionId, _opening.Secret, _timeoutMs)));
        Context.Parent.Tell(new SessionUpgraded(_sessionId));
    }
}
