using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Akka.Zab.TestKit;

/// <summary>
/// Akka.NET's failure detector, which also learns of a test's faults at once. So it needs no short timeout, which a
/// healthy host on a busy machine could exceed.
/// </summary>
internal sealed class InformedDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
{
    // Akka.NET gives a detector nothing but the event stream of its actor system.
    private static readonly ConditionalWeakTable<EventStream, Func<Address, bool>> Informers = [];

    private readonly EventStream _events = events;

    public override bool IsAvailable => !IsKnownLost() && base.IsAvailable;

    public static void Attach(ActorSystem system, NodeNetwork network) =>
        Informers.AddOrUpdate(system.EventStream, peer => network.IsKnownLost(system, peer));

    private bool IsKnownLost() =>
        Informers.TryGetValue(_events, out var isLost) && Actor.Address.TryParse(Address, out var peer) && isLost(peer);
}
