namespace Akka.Zab.Protocol;

/// <summary>
/// Delays promises and acknowledgements until the journal holds what they confirm. The leader and its learners send them in no
/// other way.
/// </summary>
/// <param name="history">Tracks the journal's progress.</param>
/// <param name="acknowledge">Acknowledges the history up to a zxid.</param>
internal sealed class AfterDurable(PeerHistory history, Action<long> acknowledge)
{
    private readonly Queue<(long Command, long Zxid, Action? Action)> waiting = new();

    /// <summary>Acknowledges history up to <paramref name="zxid"/> when this command is durable.</summary>
    public void Acknowledge(long command, long zxid) => waiting.Enqueue((command, zxid, null));

    /// <summary>Runs an action when this command and all before it are durable; at once if they are.</summary>
    public void Run(long command, Action action)
    {
        waiting.Enqueue((command, 0, action));
        Release();
    }

    /// <summary>Releases what has become durable. Acknowledgements are cumulative, so consecutive ones are merged.</summary>
    public void Release()
    {
        var held = 0L;
        while (waiting.TryPeek(out var next) && next.Command <= history.Durable)
        {
            waiting.Dequeue();
            if (next.Action is null)
            {
                held = next.Zxid;
                continue;
            }

            AcknowledgeNow(held);
            held = 0;
            next.Action();
        }

        AcknowledgeNow(held);
    }

    /// <summary>Discards everything, when the link or the epoch has ended.</summary>
    public void Clear() => waiting.Clear();

    private void AcknowledgeNow(long zxid)
    {
        if (zxid != 0)
            acknowledge(zxid);
    }
}
