using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Akka.Zab.Simulation.Rules;

public sealed class RuleTests(ITestOutputHelper output)
{
    private static readonly int[] AllSeeds =
        [.. Enumerable.Range(1, Math.Max(3, Seeds.Setting("SIMULATION_SEEDS", 0) / 50))];

    public static TheoryData<string> Names => [.. Rule.All.Select(static rule => rule.Name)];

    [Theory, MemberData(nameof(Names))]
    public void A_rule_holds(string name) => Assert.All(AllSeeds, seed => Check(name, seed, isMutated: false));

    [Theory, MemberData(nameof(Names))]
    public void Its_mutation_is_found(string name)
    {
        var found = Record.Exception(() => Array.ForEach(AllSeeds, seed => Check(name, seed, isMutated: true)));

        Assert.True(found is XunitException or SimulationFailedException, $"{found}");
        output.WriteLine(found.Message);
    }

    private static void Check(string name, int seed, bool isMutated)
    {
        var rule = Rule.All.Single(rule => rule.Name == name);
        using var world = new World(
            new WorldOptions { Seed = seed, Participants = rule.Participants, Peers = WorldOptions.Shipped });
        if (isMutated)
            rule.Mutate(world);
        rule.Check(world);
    }
}
