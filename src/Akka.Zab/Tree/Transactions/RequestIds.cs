namespace Akka.Zab.Tree;

/// <summary>
/// A request's id within its session: the connection number in the upper half, and a counter in the lower.
/// </summary>
internal static class RequestIds
{
    public static long Of(int connection, uint number) => ((long)connection << 32) | number;

    public static int ConnectionOf(long requestId) => (int)(requestId >> 32);
}
