namespace Akka.Zab.Examples;

/// <summary>A counter and a value that all processes update without losing an update.</summary>
public class CounterAndValue(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Count_concurrently(Via via)
    {
        await using var sessions = Sessions(via);

        var visitors = new ZabCounter(sessions, "/visitors");
        var total = await visitors.AddAsync(1, ct);

        Assert.Equal(1, total);
        await Task.WhenAll(Enumerable.Range(0, 9).Select(_ => visitors.AddAsync(1, ct)));
        Assert.Equal(10, await visitors.GetAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Update_a_value_concurrently(Via via)
    {
        await using var sessions = Sessions(via);

        var regions = new ZabValue(sessions, "/regions");

        // The function runs again if another client updates first, so it must have no side effects.
        await Task.WhenAll(
            regions.UpdateAsync(current => Bytes(Text(current) + "east "), ct),
            regions.UpdateAsync(current => Bytes(Text(current) + "west "), ct));

        var both = Text((await regions.GetAsync(ct)).Data).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["east", "west"], both.Order());
    }
}
