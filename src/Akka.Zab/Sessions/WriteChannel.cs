using Akka.Actor;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;

namespace Akka.Zab.Sessions;

/// <summary>
/// Carries the writes of one connection to the peer. While the connection is held it keeps them back, and when it resumes it
/// submits all that are unanswered.
/// </summary>
/// <param name="sessionId">The session.</param>
/// <param name="peer">Takes the writes.</param>
/// <param name="unanswered">Null if connections are never held.</param>
internal sealed class WriteChannel(long sessionId, IActorRef peer, UnansweredWrites? unanswered)
{
    /// <summary>The service period in which the connection was attached or last resumed.</summary>
    public int Period { get; set; }

    /// <summary>True while the connection is held.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>Submits writes, and keeps them until they are answered.</summary>
    public void Submit(SubmitWrites writes)
    {
        unanswered?.Add(writes);
        if (!IsSuspended) peer.Tell(writes.Period == Period ? writes : writes with { Period = Period });
    }

    /// <summary>Releases the writes whose results have arrived.</summary>
    public void Trim() => unanswered?.Trim();

    /// <summary>Stops submitting. False if this connection cannot be held.</summary>
    public bool TrySuspend() => IsSuspended = unanswered is not null;

    /// <inheritdoc cref="UnansweredWrites.OvertakenSyncs"/>
    public SessionResult[] OvertakenSyncs() => unanswered!.OvertakenSyncs();

    /// <summary>Submits the unanswered writes again. False if their order would be lost; then nothing is submitted.</summary>
    public bool TryResume(SessionResumed resumed)
    {
        (IsSuspended, Period) = (false, resumed.Period);
        if (unanswered!.Settle(sessionId, resumed.IsGlobal) is not { } again) return false;
        again.ForEach(Submit);
        return true;
    }
}
