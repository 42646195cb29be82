using Akka.Zab.Simulation.Worlds;
using Xunit.Abstractions;

namespace Akka.Zab.Simulation.Runs;

/// <summary>
/// Whole ensembles with faults and clients, by seed. SIMULATION_SEEDS says how many seeds run,
/// SIMULATION_FIRST where the fixed set begins, SIMULATION_SECONDS how long there are faults in each run.
/// </summary>
public class SeedTests(ITestOutputHelper output)
{
    private const int Fixed = 190;

    [Fact]
    public void The_first_seeds_run_clean()
    {
        var seeds = Seeds.RunAll([1, 2, 3, Combinations.Offset + 1]);

        Assert.True(seeds.Failures.Count == 0, seeds.Report());
    }

    [Fact]
    [Trait("Tier", "System")]
    public void A_fixed_set_of_seeds_runs_clean_and_comes_across_everything_that_matters() =>
        RunSet(0, CoverageGoals.All);

    [Fact]
    [Trait("Tier", "System")]
    public void Combined_options_run_clean_and_reach_their_goals() => RunSet(Combinations.Offset, CombinationGoals.All);

    [Fact]
    [Trait("Tier", "System")]
    public void Seeds_with_deferred_reads_run_clean()
    {
        var count = Seeds.Setting("SIMULATION_SEEDS", Fixed) / 16;
        var seeds = Seeds.RunAll(
            Enumerable.Range(1, int.MaxValue).Where(static seed => Run.OptionsFor(seed).DefersReads).Take(count));

        Assert.True(seeds.Failures.Count == 0, seeds.Report());
    }

    /// <summary>In these, a server installs the leader's snapshot just after its database has gone back.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public void Seeds_with_a_rare_order_of_faults_run_clean()
    {
        var seeds = Seeds.RunAll([4637, 16791]);

        Assert.True(seeds.Failures.Count == 0, seeds.Report());
    }

    [Fact]
    [Trait("Tier", "System")]
    public void One_seed_is_one_run_byte_for_byte()
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var first = TextOf(seed);
            TextOf(seed + 100);
            Assert.Equal(first, TextOf(seed));
        }

        Assert.NotEqual(TextOf(1), TextOf(2));
    }

    /// <summary>SIMULATION_SEED says which; its whole trace is written to a file beside the tests.</summary>
    [Fact]
    public void A_seed_runs_again()
    {
        using var run = new Run(Seeds.Setting("SIMULATION_SEED", 1), keepTrace: true);
        var file = Path.Combine(AppContext.BaseDirectory, $"simulation-{run.Seed}.txt");
        try
        {
            run.Complete(TimeSpan.FromSeconds(Seeds.SecondsOfFaults));
        }
        catch (SimulationFailedException failed)
        {
            output.WriteLine(Chart.Of(run.World, 200));
            Assert.Fail($"{failed.Message}\nThe whole trace: {file}");
        }
        finally
        {
            File.WriteAllText(file, run.World.Trace.ToString());
        }
    }

    private void RunSet(int offset, IEnumerable<string> goals)
    {
        var count = Seeds.Setting("SIMULATION_SEEDS", Fixed);
        var seeds = Seeds.RunAll(Enumerable.Range(offset + Seeds.Setting("SIMULATION_FIRST", 1), count));

        output.WriteLine(seeds.Speed());
        output.WriteLine(seeds.Counts());
        Assert.True(seeds.Failures.Count == 0, seeds.Report());
        if (count < Fixed)
            return;
        var missing = goals.Where(what => !seeds.Hits.ContainsKey(what)).ToArray();
        Assert.True(missing.Length == 0, $"Never come across: {string.Join("; ", missing)}");
    }

    private static string TextOf(int seed)
    {
        using var run = new Run(seed, keepTrace: true);
        run.Complete(TimeSpan.FromSeconds(8));
        return $"{run.World.Trace.Fingerprint}\n{run.World.Trace}";
    }
}
