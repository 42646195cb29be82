using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Fleets;

/// <summary>Sessions in processes of <c>Load/zkfleet.c</c>, which describes the steps and their results.</summary>
internal sealed class Fleet : IDisposable
{
    /// <summary>The sessions of one process, whose descriptors are limited.</summary>
    private const int ShardSize = 10_000;

    private const int ExtraJoinSeconds = 240;

    /// <summary>The sessions that connect at a time: few enough that none times out, starting a storm.</summary>
    private readonly int connecting;

    private readonly Process[] shards;

    public Fleet(Bench bench, int sessions, int timeoutMs = 30_000, IEnumerable<int>? ports = null)
    {
        connecting = bench.Ensemble.Shape.IsSecured ? 30 : 250;
        string[] certificate = bench.Ensemble.Setup is { } setup ? [setup.ClientCertificate] : [];
        shards = [.. Enumerable.Range(0, sessions).Chunk(ShardSize).Select((shard, index) => new Command(
        [
            bench.Tools.PathOf("zkfleet"), string.Join(',', ports ?? bench.Ensemble.Ports), $"{shard.Length}",
            $"{index}", $"{timeoutMs}", $"{bench.Settings.StepSeconds}", .. certificate,
        ]).Start())];
    }

    public IEnumerable<int> Processes => shards.Select(static shard => shard.Id);

    public Task<Dictionary<string, double>> JoinAsync() =>
        RunAsync($"join {Math.Max(1, connecting / shards.Length)} {ExtraJoinSeconds}");

    /// <summary>Runs a step that every session must complete.</summary>
    /// <exception cref="InvalidOperationException">The step has timed out.</exception>
    public async Task<Dictionary<string, double>> RunAsync(string step, bool inOneShard = false)
    {
        var results = await TryAsync(step, inOneShard);
        return results["missing"] == 0 ? results : throw new InvalidOperationException(
            $"{results["missing"]} sessions did not complete '{step}' in time; see STEP_SECS.");
    }

    /// <summary>Runs a step. Returns the shards' total counts, and the longest time unless it timed out.</summary>
    public async Task<Dictionary<string, double>> TryAsync(string step, bool inOneShard = false)
    {
        var ofShards = await Task.WhenAll((inOneShard ? shards[..1] : shards).Select(async shard =>
        {
            await shard.StandardInput.WriteLineAsync(step);
            return LoadTools.Parse(await shard.StandardOutput.ReadLineAsync()
                ?? throw new InvalidOperationException($"'{step}': {await shard.StandardError.ReadToEndAsync()}"));
        }));
        var results = ofShards[0].Keys.ToDictionary(key => key, key => ofShards.Sum(shard => shard[key]));
        results["ms"] = ofShards.Max(static shard => shard["ms"]);
        if (results["missing"] > 0)
            results.Remove("ms");
        return results;
    }

    public void Dispose()
    {
        foreach (var shard in shards)
        {
            shard.Kill();
            shard.WaitForExit();
            shard.Dispose();
        }
    }
}
