namespace Akka.Zab.Protocol;

/// <summary>
/// Estimates how many sequence numbers the lost transactions of a forced recovery have used. The estimate rises with
/// the age of the data, so a second restore of one backup skips the numbers that were issued after the first.
/// </summary>
internal static class SequenceJump
{
    private const int Least = 1_000_000, PerSecond = 100;

    // At the full rate, a backup of a year ago would use up all numbers.
    private const long FullRateMs = 7 * 86_400_000L;

    /// <summary>Returns a znode's counter after the jump, which takes at most an eighth of the numbers left.</summary>
    /// <param name="next">The counter.</param>
    /// <param name="ageMs">The time since the last write that the tree shows.</param>
    public static int After(int next, long ageMs)
    {
        var recentMs = Math.Clamp(ageMs, 0, FullRateMs);
        var jump = Least + (recentMs * PerSecond / 1000) + (Math.Max(0, ageMs - FullRateMs) / 1000);
        return next + (int)Math.Min(jump, ((long)int.MaxValue - next) / 8);
    }
}
