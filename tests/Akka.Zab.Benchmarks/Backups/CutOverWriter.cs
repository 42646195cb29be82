using System.Diagnostics;
using Akka.Zab.Tree;

namespace Akka.Zab.Benchmarks.Backups;

/// <summary>A session that creates one znode at a time. Without a connection, it tries the next server every 10 ms.</summary>
internal sealed class CutOverWriter(IReadOnlyList<int> ports) : IDisposable
{
    private const string Parent = "/writes", Ephemeral = "/writer";

    private readonly RawClient _client = new(ports);
    private readonly List<string> _acknowledged = [];

    public int Acknowledged => _acknowledged.Count;

    /// <summary>Writes until a write is acknowledged in a later epoch, after <paramref name="stopping"/> has completed.</summary>
    /// <returns>The timestamps of the last acknowledgement in the old epoch and the first in the new one.</returns>
    /// <exception cref="InvalidDataException">The session has expired.</exception>
    public async Task<(long Last, long First)> RunAsync(Task stopping)
    {
        await _client.CreateAsync(Parent, []);
        await _client.CreateAsync(Ephemeral, [], flags: 1);
        var (last, zxid) = (0L, 0L);
        for (var attempt = 0; ; attempt++)
        {
            if (await _client.CreateAsync($"{Parent}/{attempt}", []) is not { } reply) continue;
            if (reply.Error != 0) throw new InvalidOperationException($"A write failed with error {reply.Error}.");
            _acknowledged.Add($"{attempt}");
            if (stopping.IsCompleted && Zxid.Epoch(reply.Zxid) > Zxid.Epoch(zxid)) return (last, Stopwatch.GetTimestamp());
            (last, zxid) = (Stopwatch.GetTimestamp(), reply.Zxid);
            await Task.Delay(5);
        }
    }

    /// <summary>True if the session still works and has its ephemeral znode.</summary>
    public async Task<bool> HasSessionAsync() => await _client.GetAsync(Ephemeral) is { Error: 0 };

    /// <summary>Counts the acknowledged writes that any server lacks.</summary>
    public async Task<int> LostAsync()
    {
        var lost = new HashSet<string>();
        foreach (var port in ports)
        {
            using var reader = new RawClient([port]);
            await reader.SyncAsync();
            lost.UnionWith(_acknowledged.Except(await reader.ChildrenAsync(Parent)));
        }

        return lost.Count;
    }

    public void Dispose() => _client.Dispose();
}
