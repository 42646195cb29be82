namespace Akka.Zab.Client.Recipes;

/// <summary>What the replies to a session's recent adds say about how to send the next. Thread-safe.</summary>
internal sealed class AddRouting(TimeProvider time)
{
    /// <summary>How long a refusal is believed. Each one costs the ensemble a transaction.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    /// <summary>How long the reply to an add replaces the read before the next one.</summary>
    public static readonly TimeSpan ReplyLifetime = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LastReply> _lastReplies = [];
    private long? _refusedAt;
    private long _lastSweep = time.GetTimestamp();

    /// <summary>False if the servers have recently left an add to the client.</summary>
    public bool LeaderAdds
    {
        get
        {
            lock (_lock) return _refusedAt is not { } at || !IsWithin(at, RetryInterval);
        }
    }

    public static AddRouting Of(ZabClient zab) => zab.Session.Shared(static session => new AddRouting(session.Time));

    /// <summary>
    /// Returns the version that the last add has just made, if other clients were adding too; otherwise null. Only then
    /// may an add omit its read, which finds a broken connection or a missing znode before a write is at stake.
    /// </summary>
    public int? VersionIfBusy(string path) => Find(path, ReplyLifetime)?.Version;

    /// <summary>True if the leader has recently demanded a version.</summary>
    public bool IsContended(string path) => Find(path, RetryInterval) is { Version: null };

    /// <summary>Records that the servers have left an add to the client.</summary>
    public void NoteRefusal()
    {
        lock (_lock) _refusedAt = time.GetTimestamp();
    }

    /// <summary>Records that the leader has demanded a version.</summary>
    public void NoteContention(string path) => Note(path, version: null);

    /// <summary>Records the version that an add has made, and the one that the session knew before it.</summary>
    public void NoteSum(string path, int known, int made)
    {
        if (made != unchecked(known + 1)) Note(path, made);
        else lock (_lock) _lastReplies.Remove(path);
    }

    private void Note(string path, int? version)
    {
        lock (_lock)
        {
            _lastReplies[path] = new LastReply(time.GetTimestamp(), version);
            if (IsWithin(_lastSweep, RetryInterval)) return;
            _lastSweep = time.GetTimestamp();
            foreach (var (other, reply) in _lastReplies)
                if (!IsWithin(reply.At, RetryInterval)) _lastReplies.Remove(other);
        }
    }

    private LastReply? Find(string path, TimeSpan age)
    {
        lock (_lock) return _lastReplies.TryGetValue(path, out var reply) && IsWithin(reply.At, age) ? reply : null;
    }

    private bool IsWithin(long timestamp, TimeSpan age) => time.GetElapsedTime(timestamp) < age;

    /// <param name="At">Its arrival, as a timestamp of the client's clock.</param>
    /// <param name="Version">The version that the add made; null if the leader has demanded one.</param>
    private readonly record struct LastReply(long At, int? Version);
}
