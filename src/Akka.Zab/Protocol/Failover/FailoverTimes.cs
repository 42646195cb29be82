using Akka.Zab.Client;

namespace Akka.Zab.Protocol;

/// <summary>
/// The timers that derive from <c>failover-after</c>. They decide who is suspected, never what is safe. The rules are
/// in <c>docs/internals/protocol.md</c>.
/// </summary>
/// <param name="After">How long a leader on a fast network may be silent.</param>
internal readonly record struct FailoverTimes(TimeSpan After)
{
    private const string Key = "failover-after";
    private const int DefaultSyncLimit = 5;

    // A longer round trip is a queue or a pause, not distance.
    private static readonly TimeSpan LongestRoundTrip = TimeSpan.FromMilliseconds(500);

    public static FailoverTimes Default { get; } = new(TimeSpan.FromMilliseconds(400));

    /// <summary>The interval of the checks on both sides.</summary>
    public TimeSpan Check => After / 4;

    /// <summary>The interval of heartbeats. They are most of an idle server's work, so they are rare.</summary>
    public TimeSpan Heartbeat => Check * 3;

    /// <summary>The interval of a learner's replies.</summary>
    public TimeSpan Reply => Heartbeat * 2;

    /// <summary>How long an elected server waits for its own journal while others could do without it.</summary>
    public TimeSpan Withdrawal => After * 2;

    /// <summary>Reads the setting; null for off.</summary>
    /// <param name="reader">The section <c>akka.zab</c>.</param>
    /// <param name="syncLimit">Raised above its default, it asks for tolerance of silence, so auto means off.</param>
    /// <exception cref="Configuration.ConfigurationException">The setting is wrong; the message names it.</exception>
    public static FailoverTimes? Read(SettingsReader reader, int syncLimit) => reader.Is(Key, "auto")
        ? syncLimit <= DefaultSyncLimit ? Default : null
        : reader.MillisecondsOrOff(Key, 100, 60_000) is { } ms ? new(TimeSpan.FromMilliseconds(ms)) : null;

    /// <summary>
    /// When silence starts. It is no news until the next periodic message is almost due, so a pause of three quarters
    /// of <see cref="After"/> is tolerated whenever it begins.
    /// </summary>
    /// <param name="message">When any message arrived last.</param>
    /// <param name="periodic">When a heartbeat or a reply arrived last.</param>
    /// <param name="interval">The interval of those.</param>
    public TimeSpan SilentSince(TimeSpan message, TimeSpan periodic, TimeSpan interval) =>
        periodic + interval - Check is var almostDue && almostDue > message ? almostDue : message;

    /// <summary>The silence after which the other end of a link is suspected.</summary>
    public TimeSpan Suspicion(TimeSpan roundTrip) =>
        After + (2 * (roundTrip < LongestRoundTrip ? roundTrip : LongestRoundTrip));

    /// <summary>The silence after which a server takes itself for cut off, if no quorum shares its suspicion.</summary>
    public TimeSpan Isolation(TimeSpan suspicion) => suspicion + (After * 1.5);

    /// <summary>How long an election round, or the first contact after it, may take.</summary>
    public TimeSpan Attempt(TimeSpan finalizeWait) => Isolation(After) + finalizeWait;
}
