namespace Akka.Zab.Protocol;

/// <summary>The life cycle of one leadership: its epoch is chosen, then established, and at last the leader steps down.</summary>
/// <param name="discoveryQuorum">The servers that must accept the new epoch.</param>
/// <param name="began">The time of the election, on the peer's monotonic clock.</param>
internal sealed class LeaderTerm(IQuorum discoveryQuorum, TimeSpan began)
{
    public Discovery Discovery { get; } = new(discoveryQuorum);

    public TimeSpan Began => began;

    /// <summary>The new epoch; 0 until a quorum has joined.</summary>
    public int Epoch => Discovery.NewEpoch;

    /// <summary>True once a quorum has acknowledged NEWLEADER.</summary>
    public bool IsEstablished { get; private set; }

    /// <summary>Why the leader steps down after the current message; null while it leads.</summary>
    public string? StepDownReason { get; private set; }

    /// <summary>What the next election starts from.</summary>
    public Departure Departure { get; private set; }

    public bool IsEnding => StepDownReason is not null;

    public void Establish() => IsEstablished = true;

    /// <summary>
    /// Stops all proposals at once. The role changes only after the current message, so no caller has to check whether it
    /// still leads. The first reason is kept.
    /// </summary>
    public void StepDown(string reason, Departure departure = default)
    {
        if (!IsEnding)
            (StepDownReason, Departure) = (reason, departure);
    }
}
