using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

public sealed class OutputBudgetTests
{
    private readonly OutputBudget _budget = new(100_000);

    [Fact]
    public async Task The_connection_with_the_most_output_is_dropped_whichever_exceeds_the_limit()
    {
        var dropped = new TaskCompletionSource<string>();
        var large = new OutputBudget.Account(_budget, () => dropped.SetResult("large"));
        var small = new OutputBudget.Account(_budget, () => dropped.SetResult("small"));
        for (var i = 0; i < 8; i++) large.Add(Piece(10_000));

        for (var i = 0; i < 3; i++) small.Add(Piece(10_000));
        large.Add(Piece(10_000));

        Assert.Equal("large", await dropped.Task.WaitAsync(Hang.Limit));
        Assert.InRange(_budget.Used, 30_000, 31_000);
    }

    [Fact]
    public void One_reply_may_exceed_the_limit()
    {
        var account = Open();

        account.Add(Piece(1_000_000));
        account.Add(Piece(10));
        Open().Add(Piece(10));

        Assert.InRange(_budget.Used, 1_000_000, 1_001_000);
    }

    [Fact]
    public void A_shared_event_counts_once_until_its_last_holder_releases_it()
    {
        var fired = new ClientOutput(-1, 1, new WatchEvent(WatchEventType.NodeCreated, new string('p', 10_000), 1));
        var (first, second) = (Open(), Open());
        first.Add([fired]);
        second.Add([fired]);
        Assert.InRange(_budget.Used, 20_000, 21_000);

        first.RemoveOldest();
        Assert.InRange(_budget.Used, 20_000, 21_000);
        second.Clear();
        Assert.Equal(0, _budget.Used);
    }

    private static ClientOutput[] Piece(int bytes) => [new(1, 1, new PieceReply(new byte[bytes], More: false))];

    private OutputBudget.Account Open() => new(_budget, static () => { });
}
