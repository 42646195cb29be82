using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Maps the wall clock to epochs, one per second. A forced recovery, and a move from or to ZooKeeper, continues at the
/// clock's epoch. An ensemble averages far fewer than one election per second, so that epoch is above every earlier
/// history, whichever data is used and however often, as long as no step jumps ahead of the clock. The epochs last
/// until 2093.
/// </summary>
internal static class EpochClock
{
    /// <summary>The epochs to skip if the history is far ahead of the clock, which then says nothing.</summary>
    public const int FallbackJump = 10_000;

    // The first elections after a jump can outrun a correct clock by a few epochs. The fallback would then put the
    // history hours ahead of the next step that follows the clock.
    private const int SmallLead = 10;
    private const int SmallJump = 2;

    /// <summary>The epoch of a time in Unix milliseconds; 0 before 2025.</summary>
    public static int At(long unixMs) => EpochOrigin.EpochAt(unixMs);

    /// <summary>The last epoch that a forced recovery or a move skips.</summary>
    /// <param name="accepted">The highest epoch in the server's data.</param>
    /// <param name="unixMs">The wall clock.</param>
    /// <param name="jump">How many epochs to skip; null to follow the clock.</param>
    public static long Skip(int accepted, long unixMs, int? jump)
    {
        var clock = At(unixMs);
        if (jump is not null || clock == 0 || accepted - clock > SmallLead)
            return (long)accepted + (jump ?? FallbackJump);
        return accepted <= clock ? clock : (long)accepted + SmallJump;
    }

    /// <summary>How long the clock needs to reach an epoch; zero if it has, or if that takes too long.</summary>
    public static TimeSpan TimeUntil(int epoch, long unixMs) => epoch - At(unixMs) is > 0 and <= 2 * SmallLead
        && At(unixMs) > 0
            ? TimeSpan.FromMilliseconds(EpochOrigin.UnixMs + (epoch * 1000L) - unixMs)
            : TimeSpan.Zero;

    /// <summary>Says what is unknown if <see cref="Skip"/> could not follow the clock; null if it could.</summary>
    /// <param name="skipped">The result of <see cref="Skip"/> without a jump.</param>
    /// <param name="unixMs">The wall clock.</param>
    public static string? Doubt(int skipped, long unixMs) => skipped - At(unixMs) <= SmallLead + SmallJump
        ? null
        : $"the data is ahead of this machine's clock, so {FallbackJump} epochs were skipped. Fencing tokens may "
            + "repeat those of another restore or move of this data. Check the clock. Until "
            + $"{DateTimeOffset.FromUnixTimeMilliseconds(EpochOrigin.UnixMs).AddSeconds(skipped + SmallLead):u}, a "
            + "restore or a move back from older data needs an --epoch-jump that takes it above every epoch in use.";

    /// <summary>
    /// The highest epoch to skip to. It is half of what an empty server accepts, which leaves room for clock skew.
    /// </summary>
    public static int Limit(long unixMs) => At(unixMs) + (MessageCheck.Tolerance(At(unixMs)) / 2);
}
