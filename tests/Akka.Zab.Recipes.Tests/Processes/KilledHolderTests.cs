namespace Akka.Zab.Recipes.Tests.Processes;

/// <summary>Holders that are killed.</summary>
[Trait("Tier", "System")]
public class KilledHolderTests(Ensembles ensembles) : ContestTests(ensembles)
{
    [Theory, MemberData(nameof(Contests))]
    public async Task A_killed_holder_has_a_successor_and_its_replacement_makes_progress(
        Via via, string recipe)
    {
        await using var contest = await StartAsync(via, recipe);
        for (var round = 0; round < Rounds; round++)
        {
            var holder = await contest.TakenAsync(_ => true);
            contest.Kill(holder);
            await contest.TakenAsync(who => who != holder);
            var next = contest.Add();
            await contest.TakenAsync(who => who == next);
        }
        AssertFew(contest.Refused);
    }
}
