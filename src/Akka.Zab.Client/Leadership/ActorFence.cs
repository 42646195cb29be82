using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>
/// Lets the actors below an owner take a message only while no other process can have the owner's hold. Otherwise they
/// are stopped. A journal's confirmation is a message too, so each acknowledged event precedes their successors.
/// </summary>
/// <remarks>
/// Owners are shards, and the managers of singletons and leaders. No fence stops its own owner. While the hold lasts
/// without the <see cref="NodePermit"/>, messages wait.
/// </remarks>
internal sealed class ActorFence : IMessageGate
{
    private static readonly ConditionalWeakTable<IActorRef, ActorFence> Owners = [];
    private static readonly Plugin Installer = new();

    private readonly NodePermit _permit;
    private Action? _closed;
    private volatile bool _isClosed;

    private ActorFence(Hold hold, ActorFence? outer, NodePermit permit, Action? closed)
    {
        _permit = permit;
        Hold = hold;
        Outer = outer;
        _closed = closed;
    }

    public Hold Hold { get; }

    /// <summary>The fence above the owner, which applies to its descendants too; null if there is none.</summary>
    public ActorFence? Outer { get; }

    /// <summary>Fences the descendants that start from now on, until the owner restarts.</summary>
    /// <param name="owner">The actor that has the hold.</param>
    /// <param name="hold">The hold under which its descendants run.</param>
    /// <param name="closed">Called once, before the first of them is stopped for this hold. Must not throw.</param>
    public static void Raise(ActorCell owner, Hold hold, Action? closed = null)
    {
        // The application may have added a journal's section since the start.
        ReplayFilter.RequireOff(owner.System);
        ActorPlugins.Add(((ExtendedActorSystem)owner.System).ActorPipelineResolver, Installer);
        Owners.AddOrUpdate(owner.Self, new ActorFence(hold, Above(owner), NodePermit.Of(owner.System), closed));
    }

    /// <summary>Returns the fence of an actor's nearest ancestor that has one; null if none has.</summary>
    public static ActorFence? Above(IActorContext context)
    {
        for (var actor = context.Parent; actor is ActorRefWithCell local && actor.Path.Depth > 1; actor = local.Parent)
            if (Owners.TryGetValue(actor, out var fence)) return fence;
        return null;
    }

    public bool IsOpen(out Task? delay)
    {
        delay = null;
        if (!_isClosed && Hold.IsExclusive)
        {
            delay = _permit.FindDelay(Hold.Client);
            if (delay is null) return Outer?.IsOpen(out delay) != false;
            if (_permit.MayWait(Hold)) return true;
            // The owner must not start the next actors below the same hold.
            Hold.Lose();
        }
        // A session can outlast its limit, but the remaining actors must not go on without those that were stopped.
        _isClosed = true;
        Interlocked.Exchange(ref _closed, null)?.Invoke();
        return false;
    }

    private sealed class Plugin : ActorProducerPluginBase
    {
        // Akka.NET calls this on the actor's thread, after its constructor and before its first message.
        public override void AfterIncarnated(ActorBase actor, IActorContext context)
        {
            if (Above(context) is { } fence) GatedQueue.Install((ActorCell)context, fence);
        }

        // A restarted shard or manager starts its helpers before it has a new hold.
        public override void BeforeIncarnated(ActorBase actor, IActorContext context)
        {
            // Every actor's stop calls this, and only Remove takes a lock.
            if (Owners.TryGetValue(context.Self, out _)) Owners.Remove(context.Self);
        }
    }
}
