namespace Akka.Zab.Extensions;

/// <summary>A job for <c>AddScheduledService</c>. It is created in a new scope for each run.</summary>
public interface IScheduledService
{
    /// <summary>
    /// Performs one run. If it returns or throws after the token was cancelled, it is repeated. If it throws otherwise,
    /// it is retried by default.
    /// </summary>
    /// <param name="run">The scheduled time and the fencing token.</param>
    /// <param name="cancellationToken">Cancelled when the host stops or this process loses the job.</param>
    Task RunAsync(ScheduledRun run, CancellationToken cancellationToken);
}

/// <summary>One attempt at an occurrence of a schedule.</summary>
/// <param name="scheduledAt">The scheduled time.</param>
/// <param name="fencingToken">The fencing token.</param>
/// <param name="attempt">The number of the attempt, from 1.</param>
public sealed class ScheduledRun(DateTimeOffset scheduledAt, long fencingToken, int attempt)
{
    /// <summary>The scheduled time, with the offset of the job's time zone. All attempts get the same.</summary>
    public DateTimeOffset ScheduledAt { get; } = scheduledAt;

    /// <summary>A number that increases whenever a process takes the job over.</summary>
    public long FencingToken { get; } = fencingToken;

    /// <summary>1, or more if an interrupted or failed attempt may have done part of the work.</summary>
    public int Attempt { get; } = attempt;
}
