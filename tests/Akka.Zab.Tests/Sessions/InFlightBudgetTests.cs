using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

public class InFlightBudgetTests
{
    private static readonly SetData Large = new("/a", new byte[100_000], -1);
    private static readonly SetData Small = new("/a", [1], -1);

    private readonly InFlightBudget.Account _first;
    private readonly InFlightBudget.Account _second;

    public InFlightBudgetTests()
    {
        var budget = new InFlightBudget(100_000);
        (_first, _second) = (new(budget), new(budget));
        Assert.True(_first.TryTake(1, Large));
    }

    [Fact]
    public void Large_writes_are_refused_until_those_of_other_clients_are_answered_or_their_connection_ends()
    {
        Assert.False(_second.TryTake(1, Large));
        _first.Release(1);
        Assert.True(_second.TryTake(2, Large));
        Assert.False(_first.TryTake(2, Large));
        _second.Close();
        Assert.True(_first.TryTake(3, Large));
    }

    [Fact]
    public void One_small_write_and_all_deletes_pass_an_exhausted_budget()
    {
        Assert.True(_second.TryTake(1, Small));
        Assert.False(_second.TryTake(2, Small));
        Assert.True(_second.TryTake(3, new Delete("/a", -1)));
        Assert.True(_second.TryTake(4, new CloseSession()));
    }

    [Fact]
    public void Deletes_of_long_paths_pass_an_exhausted_budget_only_up_to_a_window()
    {
        var delete = new Delete(new string('p', 16_000), -1);

        Assert.InRange(Enumerable.Range(1, 10_000).Count(id => _second.TryTake(id, delete)), 500, 600);
    }

    [Fact]
    public void The_identities_that_are_forwarded_with_a_write_count()
    {
        _first.Release(1);

        Assert.Equal(2, Enumerable.Range(1, 10).Count(id => _second.TryTake(id, Small, identityBytes: 60_000)));
    }
}
