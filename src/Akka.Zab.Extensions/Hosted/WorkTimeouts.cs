namespace Akka.Zab.Extensions;

/// <summary>The timeouts of a <see cref="CoordinatedService"/>, in real time. Tests register shorter ones.</summary>
/// <param name="Startup">How long work waits for the host's start, which may itself be waiting for the work.</param>
/// <param name="Stop">How long cancelled work may run before it is reported, and other services stop anyway.</param>
internal sealed record WorkTimeouts(TimeSpan Startup, TimeSpan Stop)
{
    public static WorkTimeouts Default { get; } = new(TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(10));

    /// <summary>A start-up often waits for a leader's migration, and a candidate displaces no other host.</summary>
    public static WorkTimeouts Leader { get; } = Default with { Startup = TimeSpan.FromSeconds(10) };
}
