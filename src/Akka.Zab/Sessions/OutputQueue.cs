using Akka.Zab.Client;

namespace Akka.Zab.Sessions;

/// <summary>
/// The replies and events that a sink has not encoded yet. They count towards the server's <see cref="OutputBudget"/>
/// only once they wait for the client, so a client that keeps up never takes its lock. Not thread-safe.
/// </summary>
internal sealed class OutputQueue
{
    private readonly Queue<ClientOutput[]> _uncounted = new();
    private Queue<ClientOutput[]>? _counted;
    private int _nextOfFirst;

    /// <summary>Where the output is counted; null for nowhere.</summary>
    public OutputBudget.Account? Account { get; set; }

    /// <summary>The number of replies and events.</summary>
    public int Count { get; private set; }

    private Queue<ClientOutput[]> Oldest => _counted is { Count: > 0 } ? _counted : _uncounted;

    public void Add(ClientOutput[] outputs)
    {
        if (outputs.Length > 0) _uncounted.Enqueue(outputs);
        Count += outputs.Length;
    }

    /// <summary>Counts all queued output, because the client does not take more now.</summary>
    public void WaitForClient()
    {
        while (_uncounted.TryDequeue(out var outputs))
        {
            (_counted ??= new()).Enqueue(outputs);
            Account?.Add(outputs);
        }
    }

    /// <summary>Takes the next output. It stays counted until the next call, or until <see cref="Trim"/>.</summary>
    public ClientOutput Dequeue()
    {
        Trim();
        Count--;
        return Oldest.Peek()[_nextOfFirst++];
    }

    /// <summary>Releases the oldest delivery if all of it was taken.</summary>
    public void Trim()
    {
        var oldest = Oldest;
        if (!oldest.TryPeek(out var first) || _nextOfFirst < first.Length) return;
        oldest.Dequeue();
        _nextOfFirst = 0;
        if (oldest == _counted) Account?.RemoveOldest();
    }

    public void Clear()
    {
        _uncounted.Clear();
        (_counted, Count, _nextOfFirst) = (null, 0, 0);
        Account?.Clear();
    }
}
