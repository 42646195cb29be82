using Akka.Zab.Sessions;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Sessions;

public sealed class LogBudgetTests
{
    [Fact]
    public void Entries_beyond_the_budget_are_counted_in_the_next_period()
    {
        var time = new FakeTimeProvider();
        var budget = new LogBudget(time);

        Assert.Equal(LogBudget.EntriesPerPeriod, Enumerable.Range(0, LogBudget.EntriesPerPeriod + 7).Count(i => budget.TryTake(out _)));
        time.Advance(LogBudget.Period);

        Assert.Equal((true, 7), (budget.TryTake(out var suppressed), suppressed));
        Assert.Equal((true, 0), (budget.TryTake(out suppressed), suppressed));
    }
}
