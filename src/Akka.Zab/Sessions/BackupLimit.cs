namespace Akka.Zab.Sessions;

/// <summary>The remaining pieces of one backup. One thread reads them; any thread may end the stream.</summary>
internal sealed class BackupStream(long zxid, IEnumerator<byte[]> pieces, long nowMs)
{
    private volatile IEnumerator<byte[]>? _pieces = pieces;
    private long _lastReadMs = nowMs;

    public long Zxid => zxid;

    public bool IsEnded => _pieces is null;

    public long LastReadMs => Volatile.Read(ref _lastReadMs);

    /// <summary>Returns the next piece, then an empty one at the end of the file; null once the stream has ended.</summary>
    public byte[]? Next(long now)
    {
        Volatile.Write(ref _lastReadMs, now);
        if (_pieces is not { } remaining) return null;
        if (remaining.MoveNext()) return remaining.Current;
        End();
        return [];
    }

    /// <summary>Releases the tree.</summary>
    public void End() => _pieces = null;
}

/// <summary>
/// Limits the backups that clients other than the superuser take from one server at a time, because each keeps an old tree in
/// memory. Thread-safe.
/// </summary>
internal sealed class BackupLimit
{
    public const int Most = 2;

    /// <summary>The time after which a backup that is not read gives way to a new one.</summary>
    public const int IdleMs = 30_000;

    private readonly List<BackupStream> _streams = [];

    /// <summary>Counts a backup until it ends; false if there is no room for it.</summary>
    public bool TryAdd(BackupStream stream, long nowMs)
    {
        lock (_streams)
        {
            _streams.RemoveAll(static other => other.IsEnded);
            if (_streams.Count == Most)
            {
                if (_streams.Find(other => nowMs - other.LastReadMs >= IdleMs) is not { } idle) return false;
                idle.End();
                _streams.Remove(idle);
            }
            _streams.Add(stream);
            return true;
        }
    }
}
