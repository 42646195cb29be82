using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Scripts;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;
using Xunit.Abstractions;

namespace Akka.Zab.Simulation.Exploration;

/// <summary>Explores the scripts. This project's README describes the environment variables.</summary>
[Trait("Tier", "System")]
public class ExplorationTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names => [.. Script.Names.Where(name =>
        (Environment.GetEnvironmentVariable("EXPLORE_SCRIPTS") ?? "").Split(',')
            .Any(start => name.StartsWith(start, StringComparison.Ordinal)))];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_invariants_hold_when_a_run_deviates(string script)
    {
        var explorer = new Explorer(script, new StageOptions());
        var replays = Seeds.Setting("EXPLORE_PAIRS", 0) is > 0 and var pairs
            ? explorer.Pairs().Take(pairs) : explorer.Singles();
        var failures = new List<Replay>();
        var runs = 0;
        foreach (var replay in replays)
        {
            runs++;
            if (replay.Failure is null)
                continue;
            failures.Add(replay);
            output.WriteLine($"{script}: {string.Join<Deviation>(", ", replay.Deviations)}: {replay.Failure}");
        }

        output.WriteLine($"{script}: {runs} runs, {failures.Count} failed");
        Assert.NotEqual(0, runs);
        if (failures.Count > 0)
            Assert.Fail(explorer.Print(failures[0]));
    }

    [Theory]
    [InlineData("lose")]
    [InlineData("crash")]
    [InlineData("hold", "lose")]
    public void An_injected_bug_is_found_and_its_script_reproduces_it(params string[] actions)
    {
        var buggy = new StageOptions { Mutation = DiffChangesTimes };
        var explorer = new Explorer("11-broadcast", buggy);
        Assert.Null(explorer.Singles().First().Failure);

        var found = (actions.Length == 1 ? explorer.Singles() : explorer.Pairs()).First(replay => replay.Failure != null
            && replay.Deviations.Select(deviation => deviation.Action.Split(' ')[0]).SequenceEqual(actions));
        var printed = explorer.Print(found);

        Assert.StartsWith("Agreement does not hold", found.Failure, StringComparison.Ordinal);
        Assert.Equal(found.Failure, Assert.Throws<SimulationFailedException>(() => Play(printed, buggy)).Message);
        Assert.Contains("DEVIATION", Play(printed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("wipe 2; wipe 3", "Convergence")]
    [InlineData("wipe 1; wipe 2; wipe 3", "Leadership1")]
    [InlineData("begin 1; wipe 1; wipe 2; wipe 3; server 1 has accepted 2, current 2, history 2.1; "
        + "server 2 has accepted 2, current 2, history 2.1", "PrefixConsistency")]
    public void A_loss_that_no_operator_has_accepted_is_a_failure(string loss, string property)
    {
        var steps = "> servers 3; start 1 2 3; run 1s; client a connects to 3; settle; client a asks create /x; "
            + $"settle; crash 1; crash 2; crash 3; {loss}; recover";

        var failure = Assert.Throws<SimulationFailedException>(
            () => Play(steps.Replace(";", "\n>", StringComparison.Ordinal)));

        Assert.StartsWith(property, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("> deviate crash 9 at point 1\n> recover", "never reached 'deviate crash 9 at point 1'")]
    [InlineData("> deliver 1 -> 2", "nothing is in flight from 1 to 2")]
    public void An_impossible_step_or_deviation_is_named(string steps, string message) => Assert.EndsWith(
        message, Assert.Throws<FormatException>(() => Play($"> servers 3\n{steps}")).Message, StringComparison.Ordinal);

    private static string Play(string script, StageOptions? options = null)
    {
        using var runner = new ScriptRunner(options);
        return Script.Parse(script).Run(runner.Take);
    }

    /// <summary>A bug that shows only when a follower has to catch up.</summary>
    private static object DiffChangesTimes(object message)
    {
        if (message is not SyncBatch batch)
            return message;
        var encoder = new BatchEncoder();
        foreach (var txn in TxnCodec.Decode(new TxnBatch(batch.FirstZxid, batch.LastZxid, batch.Bytes)))
            encoder.Add(txn with { Header = txn.Header with { Time = 0 } });
        return batch with { Bytes = encoder.Finish().Bytes };
    }
}
