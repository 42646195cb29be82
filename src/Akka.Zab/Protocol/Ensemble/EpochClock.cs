namespace Akka.Zab.Protocol;

/// <summary>
/// Maps the wall clock to epochs, one per second. A forced recovery continues at the clock's epoch. An ensemble averages
/// far fewer than one election per second, so that epoch is above every lost history, whichever backup is restored and
/// however often. The epochs last until 2093.
/// </summary>
internal static class EpochClock
{
    /// <summary>The epochs that are skipped if the history is ahead of the clock, which then says nothing.</summary>
    public const int FallbackJump = 10_000;

    // 2025-01-01T00:00:00Z. Never change it: restored ensembles depend on it.
    private const long OriginUnixMs = 1_735_689_600_000;

    /// <summary>The epoch of a time in Unix milliseconds; 0 before 2025.</summary>
    public static int At(long unixMs) => (int)Math.Clamp((unixMs - OriginUnixMs) / 1000, 0, int.MaxValue);

    /// <summary>The last epoch that a forced recovery skips.</summary>
    /// <param name="accepted">The highest epoch in the server's data.</param>
    /// <param name="unixMs">The wall clock.</param>
    /// <param name="jump">How many epochs to skip; null to follow the clock.</param>
    public static long Skip(int accepted, long unixMs, int? jump) =>
        jump is null && accepted < At(unixMs) ? At(unixMs) : (long)accepted + (jump ?? FallbackJump);

    /// <summary>
    /// The highest epoch to skip to. It is half of what an empty server accepts, which leaves room for clock skew.
    /// </summary>
    public static int Limit(long unixMs) => At(unixMs) + (MessageCheck.Tolerance(At(unixMs)) / 2);
}
