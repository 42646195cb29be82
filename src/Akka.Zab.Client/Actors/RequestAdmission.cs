using Akka.Actor;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Limits a client actor's unanswered requests. At the limit, a sender that has few of them is still admitted, so that
/// one busy actor cannot lock out the others.
/// </summary>
/// <param name="limit">The total from which on senders get only their share.</param>
internal sealed class RequestAdmission(int limit)
{
    private readonly int _share = Math.Max(1, limit / 100);
    private readonly Dictionary<IActorRef, int> _bySender = [];
    private int _total;

    /// <summary>Counts a request until <see cref="Release"/>. Returns false if it must be throttled.</summary>
    public bool TryAdmit(IActorRef sender)
    {
        var key = KeyOf(sender);
        var pending = _bySender.GetValueOrDefault(key);
        if (_total >= limit && pending >= _share) return false;
        _bySender[key] = pending + 1;
        _total++;
        return true;
    }

    public void Release(IActorRef sender)
    {
        var key = KeyOf(sender);
        if (--_bySender[key] == 0) _bySender.Remove(key);
        _total--;
    }

    // Each Ask has a new sender, so without a common key nothing would limit them.
    private static IActorRef KeyOf(IActorRef sender) => sender.IsActor() ? sender : ActorRefs.Nobody;
}
