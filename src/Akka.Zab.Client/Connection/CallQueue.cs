using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Akka.Zab.Client;

/// <summary>
/// Passes calls from any thread to the session without a lock. They bypass an actor's mailbox, because messages that are
/// in it when the actor stops are never answered.
/// </summary>
internal sealed class CallQueue
{
    private readonly ConcurrentQueue<ClientCall> _calls = new();
    private int _isSignalled;
    private volatile ErrorReply? _refusal;

    /// <summary>Adds a call. Returns true if the caller has to wake the session, which happens once per batch.</summary>
    public bool Add(ClientCall call)
    {
        if (_refusal is { } closed)
        {
            call.Complete(closed);
            return false;
        }
        _calls.Enqueue(call);
        var wasSignalled = Interlocked.Exchange(ref _isSignalled, 1) == 1;
        if (_refusal is { } closedMeanwhile) Refuse(closedMeanwhile);
        return !wasSignalled;
    }

    /// <summary>Called before the calls are taken, so that a call that is added later wakes the session again.</summary>
    public void ResetSignal() => Interlocked.Exchange(ref _isSignalled, 0);

    public bool TryTake([NotNullWhen(true)] out ClientCall? call) => _calls.TryDequeue(out call);

    /// <summary>Fails the queued calls and all later ones.</summary>
    public void Close(ErrorReply refusal)
    {
        Interlocked.Exchange(ref _refusal, refusal);
        Refuse(refusal);
    }

    private void Refuse(ErrorReply refusal)
    {
        while (_calls.TryDequeue(out var call)) call.Complete(refusal);
    }
}
