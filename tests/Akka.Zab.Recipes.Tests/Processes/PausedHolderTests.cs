namespace Akka.Zab.Recipes.Tests.Processes;

/// <summary>Holders that are stopped, and go on; those of a mutex or an election have a starved thread pool.</summary>
public class PausedHolderTests(Ensembles ensembles) : ContestTests(ensembles)
{
    [Theory, MemberData(nameof(Contests))]
    public async Task A_holder_that_is_stopped_for_longer_than_its_session_lasts_is_not_believed(Via via, string recipe)
    {
        await using var contest = await StartAsync(via, recipe);
        for (var round = 0; round < Rounds; round++)
        {
            var holder = recipe is "mutex" or "election" ? await contest.StarveHolderAsync() : await contest.TakenAsync(_ => true);
            contest.Pause(holder);
            // The others get it all the same, which they can only when the session is over, or it was let go just before.
            var others = Task.Delay(SessionTimeout * 1.5);
            do await contest.TakenAsync(who => who != holder);
            while (!others.IsCompleted);
            contest.Resume(holder);
            await contest.TakenAsync(who => who == holder);
        }
        AssertFew(contest.Refused);
    }
}
