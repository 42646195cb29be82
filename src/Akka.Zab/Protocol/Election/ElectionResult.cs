namespace Akka.Zab.Protocol;

/// <summary>How a server was elected.</summary>
/// <param name="Supporters">The servers that voted for it, itself included.</param>
/// <param name="Bootstraps">True if they are the initial members of a new ensemble, or of a forced recovery.</param>
/// <param name="Recovers">True if they are no quorum, and start a <see cref="UnanimousRecovery"/>.</param>
/// <param name="Excluded">The servers that the election did without, because they were silent or stalled.</param>
internal readonly record struct ElectionResult(
    ServerSet Supporters, bool Bootstraps, bool Recovers, ServerSet Excluded = default);
