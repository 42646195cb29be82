using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Invariants;

/// <summary>
/// The invariants that forwarding a write again must keep. They are checked when a transaction is first delivered, by the
/// request id in its header.
/// </summary>
internal sealed class WriteOrder(Action<string> fail)
{
    private readonly HashSet<(long Session, long RequestId)> committed = [];
    private readonly Dictionary<(long Session, int Connection), long> lastRequest = [];
    private readonly HashSet<(long Session, int Connection)> superseded = [];

    /// <summary>Notes that the client of this connection has been told of the opening of its next one.</summary>
    public void Supersede(long session, int connection) => superseded.Add((session, connection));

    public void Commits(LoggedTxn txn)
    {
        var (zxid, _, session, requestId) = txn.Header;
        if (requestId == 0)
            return;
        var connection = (session, RequestIds.ConnectionOf(requestId));
        if (!committed.Add((session, requestId)))
            Fail("AtMostOnce", "its request was committed before");
        else if (requestId < lastRequest.GetValueOrDefault(connection, long.MinValue))
            Fail("ConnectionOrder", "a later request of its connection was committed before");
        else if (superseded.Contains(connection))
            Fail("Superseded", "its client has opened another connection");
        lastRequest[connection] = requestId;

        void Fail(string property, string why) =>
            fail($"{property} does not hold: {MessageText.Of(zxid)}, "
                + $"request {requestId:x} of session {session:x}: {why}");
    }
}
