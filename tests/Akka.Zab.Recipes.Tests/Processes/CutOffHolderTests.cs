namespace Akka.Zab.Recipes.Tests.Processes;

/// <summary>Holders that a proxy cuts off, alone or all at once, and with a starved thread pool.</summary>
[Trait("Tier", "System")]
public class CutOffHolderTests(Ensembles ensembles) : ContestTests(ensembles)
{
    [Theory, MemberData(nameof(OverTheWire))]
    public async Task A_holder_that_is_partitioned_beyond_its_session_timeout_is_fenced(Via via, string recipe)
    {
        await using var contest = await StartAsync(via, recipe);
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var fault in new[] { Fault.Reset, Fault.Stall, Fault.Drop })
            {
                var holder = fault == Fault.Drop ? await contest.StarveHolderAsync() : await contest.TakenAsync(_ => true);
                contest.Proxies[holder].Become(fault);
                var others = Task.Delay(SessionTimeout * 1.5);
                do await contest.TakenAsync(who => who != holder);
                while (!others.IsCompleted);
                contest.Proxies[holder].Become(Fault.None);
                await contest.TakenAsync(who => who == holder);
            }
            // An outage that lasts until every contender's call has ended with its session.
            await contest.StarveHolderAsync();
            foreach (var proxy in contest.Proxies) proxy.Become(Fault.Reset);
            await contest.AllSayAsync("again");
            foreach (var proxy in contest.Proxies) proxy.Become(Fault.None);
            await contest.AllSayAsync("take");
        }
        AssertFew(contest.Refused);
    }
}
