namespace Akka.Zab.Archive;

/// <summary>A step of the leader's clock between two batches. Times are Unix milliseconds.</summary>
/// <param name="Zxid">The last transaction before the step.</param>
/// <param name="Last">The time of that transaction.</param>
/// <param name="Until">Until when its tree is known to have been current, by the old clock.</param>
/// <param name="From">Since when that tree is known to have been current, by the new clock.</param>
/// <param name="Next">The time of the next transaction.</param>
/// <param name="IsDoubtful">
/// True if a step back may have corrected a step forward, or if a step forward may have been only a pause.
/// </param>
internal sealed record ClockStep(long Zxid, long Last, long Until, long From, long Next, bool IsDoubtful)
{
    /// <summary>Negative for a step back.</summary>
    public long Size => Next - Until;

    /// <summary>True if a step back was measured by a monotonic clock, and not derived from two stamps.</summary>
    public bool IsMeasured => From < Next;

    /// <summary>True if release 0.4 recorded this step back only because a batch arrived late.</summary>
    public bool IsLateArrival => IsMeasured && Size < 0 && Next >= Last;
}
