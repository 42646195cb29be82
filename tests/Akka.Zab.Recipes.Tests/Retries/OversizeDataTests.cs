using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Recipes that repeat a lost write, with data above the servers' limit.</summary>
public class OversizeDataTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(OverTheWire))]
    public async Task The_call_fails_and_the_session_stays_usable(Via via)
    {
        var data = new byte[2 << 20];
        Func<ZabClient, Task>[] calls =
        [
            zab => new ZabQueue(zab, "/queue").EnqueueAsync(data, cancellation: Patient),
            zab => new ZabValue(zab, "/value").UpdateAsync(_ => data, Patient),
            zab => new ZabGroup(zab, "/group").JoinAsync("member", data, Patient),
            zab => new ZabTwoPhaseCommit(zab, "/commit").BeginAsync("id", ["voter"], data, Patient),
        ];
        foreach (var call in calls)
        {
            var zab = await Client(via);

            var failure = await Assert.ThrowsAnyAsync<ZabException>(() => call(zab));

            Assert.Contains("jute.maxbuffer", failure.Message);
            await new ZabQueue(zab, "/queue").EnqueueAsync([], cancellation: Patient);
        }
    }
}
