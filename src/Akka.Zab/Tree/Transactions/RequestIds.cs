namespace Akka.Zab.Tree;

/// <summary>
/// A request's id within its session: the connection number in the upper half, and a counter in the lower.
/// </summary>
internal static class RequestIds
{
    public static long Of(int connection, uint number) => ((long)connection << 32) | number;

    /// <summary>The id of a write whose result every replica keeps: the sign bit, and the client's own xid.</summary>
    public static long Tracked(int connection, int xid) => long.MinValue | Of(connection, (uint)xid);

    public static bool IsTracked(long requestId) => requestId < 0;

    public static int ConnectionOf(long requestId) => (int)(requestId >> 32) & int.MaxValue;
}
