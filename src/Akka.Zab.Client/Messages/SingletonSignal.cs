using Akka.Event;

namespace Akka.Zab.Client;

/// <summary>The handshake between a fenced singleton's proxies and its term.</summary>
/// <param name="Step">The meaning.</param>
/// <param name="Token">The fencing token of the term.</param>
internal sealed record SingletonSignal(SingletonStep Step, long Token) : IZabMessage, IDeadLetterSuppression;

/// <summary>The steps of that handshake. Their numbers are on the wire.</summary>
internal enum SingletonStep
{
    /// <summary>A proxy asks whether an instance runs. It repeats that, to notice a broken route.</summary>
    Hello,

    /// <summary>An instance runs. The sender is the manager, to which the proxy then sends.</summary>
    Open,

    /// <summary>The term ends, so the proxy must buffer.</summary>
    Close,

    /// <summary>The proxy sends nothing more to this instance.</summary>
    Closed,

    /// <summary>Like <see cref="Open"/>, but the instance is persistent, and stashes until it has recovered.</summary>
    Recovering,
}
