using Akka.Actor;

namespace Akka.Zab.Client.Leadership;

/// <summary>Where the problem of a <see cref="SingletonHealth"/> is.</summary>
internal enum SingletonFault
{
    /// <summary>On another node, or unknown.</summary>
    Elsewhere,

    /// <summary>On this node: it lacks a permission, has never reached a server, or its instance has never worked.</summary>
    ThisNode,

    /// <summary>No server answers this node any more.</summary>
    Servers,
}

/// <summary>A <see cref="SingletonProxy"/>'s answer to <see cref="Query"/>.</summary>
/// <param name="Problem">Why this node cannot use the singleton; null if it can.</param>
/// <param name="Fault">Where the problem is.</param>
internal sealed record SingletonHealth(string? Problem, SingletonFault Fault = SingletonFault.Elsewhere)
    : INoSerializationVerificationNeeded
{
    internal sealed record Query : INoSerializationVerificationNeeded;
}
