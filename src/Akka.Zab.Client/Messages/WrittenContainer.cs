namespace Akka.Zab.Client;

/// <summary>The rule by which Akka.Zab's servers, unlike Apache ZooKeeper, keep a container without children.</summary>
internal static class WrittenContainer
{
    /// <summary>True if a container has data that was written after its creation.</summary>
    public static bool Stays(int version, ReadOnlySpan<byte> data) => version != 0 && !data.IsEmpty;
}
