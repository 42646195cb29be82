namespace Akka.Zab.Tree;

/// <summary>The counter from which a znode's sequential children get their numbers.</summary>
internal static class SequenceCounter
{
    /// <summary>80% of the range.</summary>
    public const int WarningThreshold = int.MaxValue / 5 * 4;

    /// <summary>True from the threshold on, and for a counter that has overflowed and is negative.</summary>
    public static bool IsNearOverflow(int counter) => (uint)counter >= WarningThreshold;
}
