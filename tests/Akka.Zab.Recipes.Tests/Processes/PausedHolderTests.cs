namespace Akka.Zab.Recipes.Tests.Processes;

/// <summary>Holders that are paused and resumed; those of a mutex or an election have a starved thread pool.</summary>
[Trait("Tier", "System")]
public class PausedHolderTests(Ensembles ensembles) : ContestTests(ensembles)
{
    [Theory, MemberData(nameof(Contests))]
    public async Task A_holder_that_is_paused_beyond_its_session_timeout_is_fenced(Via via, string recipe)
    {
        await using var contest = await StartAsync(via, recipe);
        for (var round = 0; round < Rounds; round++)
        {
            var holder = recipe is "mutex" or "election" ? await contest.StarveHolderAsync() : await contest.TakenAsync(_ => true);
            contest.Pause(holder);
            // The others can acquire it only if the session has expired, or it was released just before the pause.
            var others = Task.Delay(SessionTimeout * 1.5);
            do await contest.TakenAsync(who => who != holder);
            while (!others.IsCompleted);
            contest.Resume(holder);
            await contest.TakenAsync(who => who == holder);
        }
        AssertFew(contest.Refused);
    }
}
