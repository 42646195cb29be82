using Akka.Zab.Examples.Protocols.Paxos;
using Akka.Zab.Examples.Protocols.ThreePhaseCommit;
using Akka.Zab.Examples.Protocols.TwoPhaseCommit;
using Akka.Zab.Examples.Protocols.Zab;
using Xunit.Abstractions;

namespace Akka.Zab.Examples.Protocols;

/// <summary>Prints all runs from one test, because xUnit reports separate tests in no fixed order.</summary>
public sealed class Scenarios(ITestOutputHelper output)
{
    [Fact]
    public void From_two_phase_commit_to_ZAB() => Run(output.WriteLine);

    internal static void Run(Action<string> print)
    {
        RunModel("Two-phase commit", "a crashed coordinator blocks a participant", () => new TwoPhaseScenario(print));
        RunModel("Three-phase commit", "a partition splits the decision", () => new ThreePhaseScenario(print));
        RunModel("Paxos", "two proposers outbid each other", () => new PaxosScenario(print));
        PrintHeading("ZAB recovers: a committed write survives its leader, and an uncommitted one is discarded");
        RecoveryScenario.Run(print);

        void RunModel(string name, string problem, Func<Scenario> start)
        {
            PrintHeading($"{name} succeeds");
            using (var scenario = start()) scenario.Succeed();
            PrintHeading($"{name} fails: {problem}");
            using (var scenario = start()) scenario.Fail();
        }

        void PrintHeading(string heading)
        {
            print("");
            print($"=== {heading} ===");
        }
    }
}
