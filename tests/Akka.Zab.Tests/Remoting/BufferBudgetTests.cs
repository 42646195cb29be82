using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

public sealed class BufferBudgetTests
{
    private readonly BufferBudget _budget = new(1000);

    [Fact]
    public async Task The_connection_with_the_most_bytes_is_dropped_whichever_exceeds_the_limit()
    {
        var dropped = new TaskCompletionSource<string>();
        var large = _budget.Open(() => dropped.SetResult("large"));
        var small = _budget.Open(() => dropped.SetResult("small"));
        large.Add(800);

        small.Add(300);
        large.Add(-800);

        Assert.Equal("large", await dropped.Task.WaitAsync(Hang.Limit));
        Assert.Equal((false, true, 300), (large.IsOpen, small.IsOpen, _budget.Used));
    }

    [Fact]
    public void A_closed_account_is_no_longer_counted()
    {
        var account = _budget.Open(static () => { });
        account.Add(1000);
        Assert.True(account.IsOpen);

        account.Close();
        account.Add(500);
        account.Close();

        Assert.Equal(0, _budget.Used);
    }
}
