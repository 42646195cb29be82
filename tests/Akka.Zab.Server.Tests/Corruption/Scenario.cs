using Akka.Zab.Client;
using static Akka.Zab.Server.Tests.Corruption.MixedEnsemble;

namespace Akka.Zab.Server.Tests.Corruption;

/// <summary>
/// How the data folders come about before one is damaged. In every scenario the lagging server lacks acknowledged writes, so
/// it and a server that forgot them could elect a leader without them.
/// </summary>
/// <param name="Name">For messages.</param>
/// <param name="Shared">Writes that all three servers have.</param>
/// <param name="Missed">Writes after the lagging server has stopped.</param>
/// <param name="ValueBytes">The size of each value.</param>
/// <param name="Killed">True if the server to be damaged ends with SIGKILL; false if it stops cleanly.</param>
internal sealed record Scenario(string Name, int Shared, int Missed, int ValueBytes, bool Killed = false)
{
    /// <summary>Snapshots are frequent and the journal is short, so that a few hundred writes show both.</summary>
    public const string Settings = "snapshot.every-transactions = 200, history-on-disk = 1MiB";

    private const int Znodes = 150, Pipelined = 5;

    // More than 4 MiB of writes start a second file of the journal's tail.
    private static readonly Scenario[] _shapes =
    [
        new("no snapshot yet", Shared: 20, Missed: 100, ValueBytes: 20),
        new("snapshots, and a short lag", Shared: 640, Missed: 40, ValueBytes: 8000),
        new("snapshots, and a lag beyond the journal", Shared: 20, Missed: 660, ValueBytes: 8000),
    ];

    public static IReadOnlyList<Scenario> All { get; } = [.. _shapes.SelectMany(shape => new[] { shape with { Killed = true }, shape })];

    public override string ToString() => $"{Name}, after {(Killed ? "kill -9" : "a clean stop")}";

    /// <summary>Runs the ensemble in a folder and leaves it stopped.</summary>
    /// <returns>The last acknowledged data and stat of each znode.</returns>
    public async Task<IReadOnlyDictionary<string, (byte[] Data, Stat Stat)>> PrepareAsync(string folder)
    {
        var acknowledged = new Dictionary<string, (byte[] Data, Stat Stat)>();
        var random = new Random(Shared);
        await using var ensemble = new MixedEnsemble(folder, Settings);
        ensemble.Start(Damaged, Intact, Lagging);
        await ensemble.WaitUntilServingAsync(MixedEnsemble.All);
        await using (var first = await ensemble.ConnectAsync(Lagging)) await WriteAsync(first, 0, Shared);
        await ensemble.StopAsync(Lagging);

        // The next epoch begins without the lagging server, whoever has led so far.
        await ensemble.StopAsync(Intact);
        ensemble.Start(Intact);
        await ensemble.WaitUntilServingAsync(Intact, Damaged);
        // The session stays open, so that the last row of the journal is a write that is checked.
        var second = await ensemble.ConnectAsync(Damaged);
        await WriteAsync(second, Shared, Missed);
        await (Killed ? ensemble.KillAsync() : ensemble.StopAsync(Damaged));
        // No server answers the attempt to close the session, so it is not waited for.
        _ = second.DisposeAsync().AsTask();
        return acknowledged;

        async Task WriteAsync(ZabClient client, int from, int count)
        {
            foreach (var batch in Enumerable.Range(from, count).Chunk(Pipelined))
            {
                foreach (var (path, data, stat) in await Task.WhenAll(batch.Select(number => WriteOneAsync(client, number))))
                    acknowledged[path] = (data, stat);
            }
        }

        async Task<(string Path, byte[] Data, Stat Stat)> WriteOneAsync(ZabClient client, int number)
        {
            var (path, data) = ($"/w{number % Znodes}", new byte[ValueBytes]);
            random.NextBytes(data);
            return (path, data, number < Znodes ? (await client.CreateAsync(path, data)).Stat : await client.SetDataAsync(path, data));
        }
    }
}
