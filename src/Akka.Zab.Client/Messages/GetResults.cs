namespace Akka.Zab.Client;

/// <summary>How the servers identify the writes of a connection; the default if they do not track it.</summary>
/// <param name="Connection">The connection's number.</param>
/// <param name="OpenedAt">A zxid that precedes all of its writes.</param>
internal readonly record struct Tracking(int Connection, long OpenedAt)
{
    public bool IsOn => Connection != 0;
}

/// <summary>
/// Asks what became of the writes of the session's previous connection. Answered by a <see cref="PieceReply"/> that
/// holds a <see cref="ResultPage"/>.
/// </summary>
/// <param name="Connection">That connection's number. Nothing is known of number 0.</param>
/// <param name="FirstXid">The first write without a result.</param>
/// <param name="AfterZxid">A zxid that the client had seen before it sent that write.</param>
internal sealed record GetResults(int Connection, int FirstXid, long AfterZxid) : ReadRequest("/");

/// <summary>The reply to a write.</summary>
internal readonly record struct WriteResult(int Xid, Reply Reply);
