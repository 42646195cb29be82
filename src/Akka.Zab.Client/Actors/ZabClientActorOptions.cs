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
    /// The limit of unanswered requests, at least 1. Default 10,000. At the limit, a request fails immediately with
    /// <see cref="ThrottledException"/> if its sender already has 1% of the limit unanswered, and at least one. All
    /// calls of <c>Ask</c> and all requests without a sender count as one sender.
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
