using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using Xunit.Abstractions;
using static Akka.Zab.Server.Tests.Corruption.MixedEnsemble;
using Acknowledged = System.Collections.Generic.IReadOnlyDictionary<string, (byte[] Data, Akka.Zab.Client.Stat Stat)>;

namespace Akka.Zab.Server.Tests.Corruption;

/// <summary>One damaged file on one server loses no acknowledged write. README.md in this folder says how to run more cases.</summary>
[Trait("Tier", "System")]
public sealed class CorruptionTests(ITestOutputHelper output)
{
    private const string DamageWarning = "is damaged", NoLeaderWarning = "there can be no leader yet";

    // After kill -9: the journal's tail deleted, truncated and flipped, and a harmless cut. After a clean stop: both databases.
    private static readonly int[] _ciSeeds = [2, 14, 4, 8, 3, 27];
    private static readonly DamageKind[] _kinds =
    [
        DamageKind.BitFlip, DamageKind.BitFlip, DamageKind.Truncation, DamageKind.BitFlip, DamageKind.Deletion,
        DamageKind.Truncation,
    ];

    // A failure keeps the damaged data too.
    private readonly TestFolder _root = new("corruption");

    [Fact]
    public async Task A_single_corruption_of_one_server_loses_no_acknowledged_write()
    {
        var failures = new ConcurrentQueue<string>();
        foreach (var seeds in Seeds().GroupBy(seed => seed % Scenario.All.Count))
        {
            var scenario = Scenario.All[seeds.Key];
            var prepared = Directory.CreateDirectory(Path.Combine(_root, $"scenario-{seeds.Key}")).FullName;
            var acknowledged = await scenario.PrepareAsync(prepared);
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = Math.Min(Environment.ProcessorCount + 1, 4) };
            await Parallel.ForEachAsync(seeds, parallel, async (seed, _) =>
            {
                var folder = Path.Combine(_root, $"seed-{seed}");
                Copy(prepared, folder);
                // The first numbers of Random are correlated for nearby seeds.
                var random = new Random(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));
                var damage = FileDamage.Apply(Path.Combine(folder, $"{Damaged}"), _kinds[random.Next(_kinds.Length)], random)!;
                var (passed, outcome) = await RunAsync(folder, acknowledged);
                var line = $"seed {seed} ({scenario}): {damage}: {outcome}";
                output.WriteLine(line);
                if (passed) Directory.Delete(folder, recursive: true);
                else failures.Enqueue(line);
            });
        }

        Assert.True(failures.IsEmpty, $"{failures.Count} cases failed; their data and logs are in {_root}.\n{string.Join('\n', failures)}");
        _root.Dispose();
    }

    private static IEnumerable<int> Seeds()
    {
        var (first, count) = (Variable("CORRUPTION_SEED"), Variable("CORRUPTION_CASES"));
        return first is null && count is null ? _ciSeeds : Enumerable.Range(first ?? 0, count ?? 1);

        static int? Variable(string name) =>
            Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
    }

    private static async Task<(bool Passed, string Outcome)> RunAsync(string folder, Acknowledged acknowledged)
    {
        var data = Path.Combine(folder, $"{Damaged}");
        Copy(data, Path.Combine(folder, "as-damaged"));
        await using var ensemble = new MixedEnsemble(folder, Scenario.Settings);
        try
        {
            // The intact server stays down until the other two have elected a leader, or have found that they cannot.
            ensemble.Start(Damaged, Lagging);
            await ensemble.WaitAsync(
                "the damaged server votes, or says that it cannot",
                async () => ensemble.Output.Contains(NoLeaderWarning, StringComparison.Ordinal) || await ensemble.ServesAsync(Lagging));
            ensemble.Start(Intact);
            await ensemble.WaitUntilServingAsync(Lagging);
            await VerifyAsync(ensemble, Lagging, acknowledged);
            await ensemble.WaitUntilServingAsync(Damaged, Intact);
            await Task.WhenAll(VerifyAsync(ensemble, Damaged, acknowledged), VerifyAsync(ensemble, Intact, acknowledged));

            var (warnings, kept) = (ensemble.Output.AsSpan().Count(DamageWarning), Directory.GetDirectories(data, "damaged-*").Length);
            Assert.True(warnings <= 1 && warnings == kept, $"There are {warnings} warnings and {kept} folders of damaged files.");
            return (true, warnings == 1 ? "repaired" : "harmless");
        }
        catch (Exception e)
        {
            await File.WriteAllTextAsync(Path.Combine(folder, $"{Damaged}.log"), $"{ensemble.Output}\n{e}");
            return (false, $"FAILED: {e.Message}");
        }
    }

    /// <summary>Compares a server's znodes with what was acknowledged, so all servers that pass are equal, too.</summary>
    private static async Task VerifyAsync(MixedEnsemble ensemble, int id, Acknowledged acknowledged)
    {
        await using var client = await ensemble.ConnectAsync(id);
        await client.SyncAsync();
        var paths = (await client.GetChildrenAsync("/")).Names.Where(name => name != "zookeeper").Select(name => $"/{name}").ToArray();
        var replies = await Task.WhenAll(paths.Select(path => client.GetDataAsync(path)));
        var intact = paths.Zip(replies).Count(found => acknowledged.TryGetValue(found.First, out var written)
            && written.Stat == found.Second.Stat && written.Data.AsSpan().SequenceEqual(found.Second.Data));
        Assert.True(
            intact == acknowledged.Count && intact == paths.Length,
            $"Server {id} lost acknowledged writes: "
            + $"it has {paths.Length} znodes, and {intact} of {acknowledged.Count} as they were written.");
    }

    private static void Copy(string from, string to)
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(to);
        else Directory.CreateDirectory(to, File.GetUnixFileMode(from));
        foreach (var file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var folder in Directory.GetDirectories(from)) Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }
}
