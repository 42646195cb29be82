using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Clients;

public class WorkloadTests
{
    [Fact]
    [Trait("Tier", "System")]
    public void Every_kind_of_write_succeeds_in_the_first_seeds()
    {
        var missing = WriteKinds.All.Append(nameof(Reap)).ToHashSet();
        for (var seed = 1; seed <= 40 && missing.Count > 0; seed++)
        {
            using var run = new Run(seed);
            run.Complete(TimeSpan.FromSeconds(15));
            missing.ExceptWith(WriteKinds.Succeeded(run.World.ClientEvents));
            if (Operations.Of(run.World.ClientEvents, run.World.Committed).Exists(done => done.Request is Reap))
                missing.Remove(nameof(Reap));
        }

        Assert.True(missing.Count == 0, $"Add these to SubtreeMix and TreeModel: {string.Join(", ", missing)}");
    }
}
