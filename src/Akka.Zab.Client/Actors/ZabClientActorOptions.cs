namespace Akka.Zab.Client.Actors;

/// <summary>The limits of a <see cref="ZabClientActor"/>.</summary>
public sealed record ZabClientActorOptions
{
    /// <summary>
    /// How long a request may remain unanswered, including the wait for a session; from 1 ms to 1 day. It then fails with
    /// <see cref="OperationTimeoutException"/>. Default 10 s.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The maximum number of unanswered requests, at least 1. Further ones fail immediately with <see cref="ThrottledException"/>.
    /// Default 10,000.
    /// </summary>
    public int MaxPendingRequests { get; init; } = 10_000;

    /// <summary>The clock.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(RequestTimeout, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RequestTimeout, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPendingRequests, 1);
    }
}
