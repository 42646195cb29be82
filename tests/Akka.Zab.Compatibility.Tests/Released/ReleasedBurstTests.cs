using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Zab.Client;

namespace Akka.Zab.Compatibility.Tests.Released;

/// <summary>
/// Three killed servers of release 0.15, whose histories hard-link the files of their journals' tails. Write n of 600,
/// counted from 0, set <c>/burst/(n mod 10)</c> to 8,192 copies of n, as seven digits and a space.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReleasedBurstTests
{
    private const int Writes = 600;
    private const int Znodes = 10;
    private const int Copies = 8192;

    [Fact]
    public async Task Data_whose_history_links_the_journal_opens_without_loss()
    {
        var (started, zxids) = await ServerProcesses.StartOnAsync(UnpackAsync, static _ => []);
        await using var servers = started;

        foreach (var id in Enumerable.Range(1, 3))
        {
            await using var zab = await ZabClient.ConnectAsync(servers.ClientAddress(id));
            await zab.SyncAsync();
            Assert.Equal(Znodes, (await zab.GetChildrenAsync("/burst")).Names.Count);
            for (var write = Writes - Znodes; write < Writes; write++)
            {
                var znode = await zab.GetDataAsync(PathOf(write));
                AssertWritten(write, znode.Data, znode.Stat);
            }

            // The tree after each round has that round's ten values, so these queries cover every write.
            foreach (var round in Enumerable.Range(0, Writes).Chunk(Znodes))
            {
                var tree = await zab.ReadTreeAtAsync("/burst", HistoryPoint.FromZxid(zxids[round[^1]]))
                    .ToDictionaryAsync(static znode => znode.Path);
                foreach (var write in round) AssertWritten(write, tree[PathOf(write)].Data, tree[PathOf(write)].Stat);
            }
        }

        // A clean stop deletes the journal's names of the linked files.
        Assert.Equal(0, await servers.StopAsync());
        foreach (var id in Enumerable.Range(1, 3))
        {
            var (exitCode, output, errors) =
                await InProcessCommand.RunAsync("verify", Path.Combine(servers.Folder, $"{id}", "history"));
            Assert.True(exitCode == 0, output + errors);
        }

        void AssertWritten(int write, byte[]? data, Stat stat)
        {
            Assert.Equal((zxids[write], (write / Znodes) + 1), (stat.ModifiedZxid, stat.Version));
            Assert.Equal(string.Concat(Enumerable.Repeat($"{write:D7} ", Copies)), Encoding.ASCII.GetString(data!));
        }
    }

    private static string PathOf(int write) => $"/burst/{write % Znodes}";

    /// <summary>Unpacks the data folders with their hard links, and returns the zxid of each write.</summary>
    private static async Task<long[]> UnpackAsync(string folder)
    {
        await ReleasedData.ExtractAsync("b90d4462-burst.tar.br", folder);
        var linked = Directory.GetFiles(folder, "*.rows", SearchOption.AllDirectories);
        var linkCounts = await new Command(["stat", "--format=%h", .. linked]).OutputAsync();
        Assert.Equal(Enumerable.Repeat("2", 15), linkCounts.Split('\n', StringSplitOptions.RemoveEmptyEntries));

        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "expected.json")))!;
        return expected["zxids"].Deserialize<long[]>()!;
    }
}
