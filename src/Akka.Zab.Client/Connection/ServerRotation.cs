namespace Akka.Zab.Client;

/// <summary>
/// Which server to try next: round and round the list, so that none is tried twice before all the others were.
/// </summary>
internal sealed class ServerRotation
{
    private readonly string[] _servers;
    private readonly string?[] _failures;
    private int _next;

    /// <param name="servers">The servers; at least one.</param>
    /// <param name="shuffle">The source of a random order, or null to keep the order.</param>
    public ServerRotation(IReadOnlyList<string> servers, Random? shuffle)
    {
        _servers = [.. servers];
        _failures = new string?[_servers.Length];
        shuffle?.Shuffle(_servers);
    }

    /// <summary>How many there are.</summary>
    public int Count => _servers.Length;

    /// <summary>The servers, in the order in which they are tried.</summary>
    public IReadOnlyList<string> All => _servers;

    /// <summary>The server that was tried last.</summary>
    public string Last => _servers[LastIndex];

    /// <summary>True if every server has failed at least once.</summary>
    public bool HaveAllFailed => Array.IndexOf(_failures, null) < 0;

    private int LastIndex => (_next + _servers.Length - 1) % _servers.Length;

    /// <summary>Records why the server that was tried last did not accept the client.</summary>
    public void Failed(string why) => Volatile.Write(ref _failures[LastIndex], why.Trim().TrimEnd('.'));

    /// <summary>Every server with the reason of its last failure, for the end of a sentence. Thread-safe.</summary>
    public string DescribeFailures() => string.Join(
        ", ", _servers.Select((server, i) => $"{server} ({Volatile.Read(ref _failures[i]) ?? "no answer yet"})"));

    /// <summary>The next server to try.</summary>
    public string Next()
    {
        var server = _servers[_next];
        _next = (_next + 1) % _servers.Length;
        return server;
    }
}
