using Akka.Actor;

namespace Akka.Zab.Client.Leadership;

/// <summary>A <see cref="SingletonProxy"/>'s answer to <see cref="Query"/>.</summary>
/// <param name="Problem">Why this node cannot use the singleton; null if it can.</param>
/// <param name="IsLocal">True if the cause is this node's own access to the servers.</param>
internal sealed record SingletonHealth(string? Problem, bool IsLocal = false) : INoSerializationVerificationNeeded
{
    internal sealed record Query : INoSerializationVerificationNeeded;
}
