namespace Akka.Zab.Client.Recipes;

/// <summary>Divides paths among requests by the expected bytes of request and reply.</summary>
/// <param name="lengthOf">Returns the last known length of a znode's data, or null.</param>
/// <param name="chrootLength">The characters that the session adds to each path.</param>
internal sealed class ReadBatches(Func<string, int?> lengthOf, int chrootLength)
{
    public const int MaxPaths = 2048;

    // Two reads per path and three bytes per character stay below ZooKeeper's default request limit.
    private const int MaxPathCharacters = 128 << 10;

    // These are assumed for a znode of unknown size if the server does not limit its reply.
    private const int FirstGuess = 256 << 10, SmallestGuess = 16 << 10;

    private readonly Queue<string> _waiting = new();
    private int _maxPaths = MaxPaths;
    private long? _average;

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>
    /// The number of requests to send together. ZooKeeper buffers all their replies, so it is low unless the znodes
    /// have proved small.
    /// </summary>
    public int Window => _average <= SmallestGuess ? 32 : 4;

    public void Add(IEnumerable<string> paths)
    {
        foreach (var path in paths) _waiting.Enqueue(path);
    }

    /// <summary>Takes the paths of one request: at least one.</summary>
    /// <param name="isLimitedByServer">True if the server skips the reads that exceed its reply size.</param>
    public List<string> Take(bool isLimitedByServer)
    {
        var guess = isLimitedByServer ? _average ?? 0 : Math.Max(_average ?? FirstGuess, SmallestGuess);
        var batch = new List<string>();
        var (bytes, characters) = (0L, 0L);
        while (batch.Count < _maxPaths && _waiting.TryPeek(out var path))
        {
            // If the server has had to skip reads, the known lengths may be outdated.
            bytes += isLimitedByServer ? Math.Max(lengthOf(path) ?? 0, guess) : lengthOf(path) ?? guess;
            characters += chrootLength + path.Length;
            if (batch.Count > 0 && (bytes > PinnedRead.ReplyBytes || characters > MaxPathCharacters)) break;
            batch.Add(_waiting.Dequeue());
        }
        return batch;
    }

    /// <summary>Records the average bytes per znode in a reply.</summary>
    public void Measured(long average) => _average = average;

    /// <summary>Takes back a batch whose request or reply exceeded a limit, and makes the next ones smaller.</summary>
    public void Split(List<string> batch)
    {
        _maxPaths = Math.Clamp(batch.Count / 4, 1, _maxPaths);
        Add(batch);
    }
}
