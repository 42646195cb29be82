using Akka.Actor;

namespace Akka.Zab.Client.Leadership;

/// <summary>What the candidate of a <see cref="ZabSingleton"/> has beyond that of any election.</summary>
/// <param name="Proxy">The proxy on the same node, which answers the health check.</param>
/// <param name="Pauses">The pauses, which each <see cref="SingletonTerm"/> tells of an exception.</param>
internal sealed record SingletonCandidate(IActorRef Proxy, RejoinPauses Pauses)
{
    public void Report(SingletonProxy.Notice notice) => Proxy.Tell(notice, ActorRefs.NoSender);
}
