namespace Akka.Zab.Client.Recipes;

/// <summary>The failures that a follower of a state outlasts.</summary>
internal enum FollowScope
{
    /// <summary>Only an expiry, because a caller waits for the first state.</summary>
    Call,

    /// <summary>Also outages and refused watches. A stream ends with a failure that its reader has to mend.</summary>
    Stream,

    /// <summary>All failures, because a copy that is read through a property has nobody to throw to.</summary>
    Copy,
}

/// <summary>What <see cref="SessionSource.FollowAsync"/> outlasts, and where it reports that.</summary>
/// <param name="FirstLoad">The scope until the first state.</param>
/// <param name="Loaded">The scope from then on.</param>
internal sealed record FollowPolicy(FollowScope FirstLoad, FollowScope Loaded)
{
    /// <summary>The policy of the public streams.</summary>
    public static FollowPolicy Stream { get; } = new(FollowScope.Call, FollowScope.Stream);

    /// <inheritdoc cref="RetryPolicy.Observe"/>
    public Action<Exception>? Observe { get; init; }

    /// <inheritdoc cref="RetryPolicy.Report"/>
    public Action<Exception>? Report { get; init; }

    /// <inheritdoc cref="RetryPolicy.ReportsOutages"/>
    public bool ReportsOutages { get; init; }

    /// <inheritdoc cref="RetryPolicy.Time"/>
    public TimeProvider? Time { get; init; }

    /// <summary>Returns the policy of a copy whose start fails like a call, and which then only warns.</summary>
    public static FollowPolicy CopyOf(SessionSource source, string path) => new(FollowScope.Call, FollowScope.Copy)
    {
        Report = failure => source.Warn($"The local copy of {path} may be outdated; retrying: {failure.Message}"),
        ReportsOutages = true,
    };

    /// <summary>Returns the scope by which <see cref="RetryRules"/> decide about a failure.</summary>
    public RetryScope ScopeFor(Exception failure, bool isLoaded) => (isLoaded ? Loaded : FirstLoad, failure) switch
    {
        (FollowScope.Call, _) => RetryScope.Expiry,
        // No follower outlasts its last session.
        (_, SessionExpiredException or ObjectDisposedException) => RetryScope.Transient,
        // A server whose memory for watches is full refuses with this error.
        (FollowScope.Copy, _) or (_, ZabException { Error: ZabError.SystemError }) => RetryScope.All,
        _ => RetryScope.Transient,
    };
}
