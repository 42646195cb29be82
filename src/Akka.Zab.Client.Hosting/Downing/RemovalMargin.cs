using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using static Akka.Zab.Client.AkkaLookups;

namespace Akka.Zab.Hosting;

/// <summary>
/// Shortens the time for which singletons' managers and shard coordinators wait after a member's removal. They read it
/// once from the downing provider, but it may be short only while every member has leases. Thread-safe.
/// </summary>
/// <param name="akkas">The provider's margin. A tool with another one keeps that.</param>
/// <param name="log">Receives a warning if this version of Akka.NET lacks a field.</param>
internal sealed class RemovalMargin(TimeSpan akkas, ILoggingAdapter log) : ActorProducerPluginBase
{
    public static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    private readonly ConditionalWeakTable<object, FieldInfo> _tools = [];
    private readonly Lock _lock = new();
    private bool _isShort;

    private TimeSpan Current => _isShort ? Short : akkas;

    public override bool CanBeAppliedTo(Type actorType) =>
        actorType.FullName is Names.SingletonManager or Names.DDataCoordinator or Names.PersistentCoordinator;

    public override void AfterIncarnated(ActorBase actor, IActorContext context)
    {
        var (tool, field) = actor.GetType().FullName switch
        {
            Names.SingletonManager => (actor, Singleton.Margin),
            Names.DDataCoordinator => (Sharding.DDataLogic?.GetValue(actor), Sharding.Margin),
            _ => (Sharding.PersistentLogic?.GetValue(actor), Sharding.Margin),
        };
        var lookup = new AkkaInternal(
            $"the removal margin of {actor.GetType().Name}", $"A failover takes {akkas.TotalSeconds} s longer.",
            () => field!.GetValue(tool) is TimeSpan);
        if (!lookup.Check(log) || !akkas.Equals(field!.GetValue(tool))) return;
        lock (_lock)
        {
            _tools.AddOrUpdate(tool!, field);
            field.SetValue(tool, Current);
        }
    }

    public void Set(bool isShort)
    {
        lock (_lock)
        {
            if (isShort == _isShort) return;
            _isShort = isShort;
            foreach (var (tool, field) in _tools) field.SetValue(tool, Current);
        }
    }
}
