namespace Akka.Zab.Protocol;

/// <summary>
/// Measures how long commands wait for the journal. A disk that is full or hung reports no error: its commands only
/// stay pending.
/// </summary>
/// <param name="clock">
/// The time that the process has been awake, so that its own pause is not taken for the disk's.
/// </param>
internal sealed class JournalHealth(Func<TimeSpan> clock)
{
    /// <summary>A journal is stalled when its oldest command has waited this long.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(2);

    // A slow disk is idle during an election, so only its last command shows that it is slow.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(3);

    private readonly Queue<(long Number, TimeSpan IssuedAt)> pending = new();
    private (TimeSpan Took, TimeSpan EndedAt) last;
    private TimeSpan syncTime;

    /// <summary>The age of the oldest command that is not durable; zero if there is none.</summary>
    public TimeSpan Waiting => pending.TryPeek(out var oldest) ? clock() - oldest.IssuedAt : TimeSpan.Zero;

    /// <summary><see cref="Waiting"/>, once it has reached <see cref="StallLimit"/>; otherwise null.</summary>
    public TimeSpan? StalledFor => Waiting is var waiting && waiting >= StallLimit ? waiting : null;

    /// <summary>How long a new command can be expected to take at least.</summary>
    public TimeSpan Latency => last.Took > Waiting && clock() - last.EndedAt < Memory ? last.Took : Waiting;

    /// <summary>True if no command is pending, and syncs take so long that the disk limits the throughput.</summary>
    public bool IsSlowAndIdle => pending.Count == 0 && syncTime >= SlowSync;

    public void Issued(long number) => pending.Enqueue((number, clock()));

    /// <summary>Records that this command and all before it are durable.</summary>
    public void Durable(long number)
    {
        var now = clock();
        while (pending.TryPeek(out var oldest) && oldest.Number <= number)
            last = (now - pending.Dequeue().IssuedAt, now);
        // The estimate falls at once and rises slowly, because queueing and checkpoints only make commands longer.
        syncTime = last.Took < syncTime ? last.Took : syncTime + ((last.Took - syncTime) / 16);
    }
}
