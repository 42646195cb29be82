namespace Akka.Zab.Tree;

/// <summary>The time from which a restore, a forced recovery and a move count their epoch, one per second.</summary>
internal static class EpochOrigin
{
    /// <summary>2025-01-01T00:00:00Z. Never change it: restored ensembles depend on it.</summary>
    public const long UnixMs = 1_735_689_600_000;

    /// <summary>The epoch of a time in Unix milliseconds; 0 before 2025.</summary>
    public static int EpochAt(long unixMs) => (int)Math.Clamp((unixMs - UnixMs) / 1000, 0, int.MaxValue);
}
