namespace Akka.Zab.Tree;

/// <summary>
/// Decides whether a connection may add a watch. The more it has, the more it must leave free, so that a connection
/// that takes all it can is refused long before the others are.
/// </summary>
/// <param name="MaxBytes">The memory limit of all watches on this server.</param>
internal readonly record struct WatchLimit(long MaxBytes)
{
    /// <summary>About 250 watches, enough for locks. Only connections within it may use the last eighth.</summary>
    public const int SmallConnectionBytes = 64 << 10;

    /// <summary>A connection may have this many times what it leaves free.</summary>
    private const int Share = 3;

    /// <summary>Higher, so that a client that has reached its share on one server can move to a busier one.</summary>
    private const int ShareWhenRestoring = 15;

    /// <summary>True if the watch fits.</summary>
    /// <param name="totalBytes">The memory of all watches, with the new one.</param>
    /// <param name="ownBytes">The memory that the connection's watches would take alone, with the new one.</param>
    /// <param name="isRestored">True if the client had this watch on its last connection.</param>
    public bool Admits(long totalBytes, long ownBytes, bool isRestored) => ownBytes <= SmallConnectionBytes
        ? totalBytes <= MaxBytes
        : ownBytes / (isRestored ? ShareWhenRestoring : Share) <= MaxBytes - (MaxBytes / 8) - totalBytes;
}
