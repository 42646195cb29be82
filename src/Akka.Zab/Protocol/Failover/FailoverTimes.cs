using Akka.Zab.Client;

namespace Akka.Zab.Protocol;

/// <summary>
/// The timers that derive from <c>failover-after</c>. They decide who is suspected, never what is safe. The rules are
/// in <c>docs/internals/failover.md</c>.
/// </summary>
/// <param name="After">How long a leader on a fast network may be silent.</param>
internal sealed record FailoverTimes(TimeSpan After)
{
    private const string Key = "failover-after";
    private const int DefaultSyncLimit = 5;

    // A longer round trip is a queue or a pause, not distance.
    private static readonly TimeSpan LongestRoundTrip = TimeSpan.FromMilliseconds(500);

    public static FailoverTimes Default { get; } = new(TimeSpan.FromMilliseconds(400));

    /// <summary>The interval of heartbeats, and of the checks on both sides.</summary>
    public TimeSpan Heartbeat => After / 4;

    /// <summary>How long an elected server waits for its own journal while others could do without it.</summary>
    public TimeSpan Withdrawal => After * 2;

    /// <summary>Reads the setting; null for off.</summary>
    /// <param name="reader">The section <c>akka.zab</c>.</param>
    /// <param name="syncLimit">Raised above its default, it asks for tolerance of silence, so auto means off.</param>
    /// <exception cref="Configuration.ConfigurationException">The setting is wrong; the message names it.</exception>
    public static FailoverTimes? Read(SettingsReader reader, int syncLimit) => reader.Is(Key, "auto")
        ? syncLimit <= DefaultSyncLimit ? Default : null
        : reader.MillisecondsOrOff(Key, 100, 60_000) is { } ms ? new(TimeSpan.FromMilliseconds(ms)) : null;

    /// <summary>The silence after which the other end of a link is suspected.</summary>
    public TimeSpan Suspicion(TimeSpan roundTrip) =>
        After + (2 * (roundTrip < LongestRoundTrip ? roundTrip : LongestRoundTrip));

    /// <summary>The silence after which a server takes itself for cut off, if no quorum shares its suspicion.</summary>
    public TimeSpan Isolation(TimeSpan suspicion) => suspicion + (After * 1.5);

    /// <summary>How long an election round, or the first contact after it, may take.</summary>
    public TimeSpan Attempt(TimeSpan finalizeWait) => Isolation(After) + finalizeWait;
}
