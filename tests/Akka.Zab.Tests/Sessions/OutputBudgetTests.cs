using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

public sealed class OutputBudgetTests
{
    private readonly OutputBudget _budget = new(100_000, maxTree: 1_000_000);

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_holder_of_replaced_values_is_dropped_and_not_the_readers_who_share_one(bool isMulti)
    {
        var value = new byte[400_000];
        OutputBudget.Account[] readers = [Open(), Open(), Open()];
        for (var i = 0; i < 30; i++) readers[i % 3].Add(Read(value, isMulti));
        var ofReaders = _budget.Used;
        var dropped = new TaskCompletionSource();
        var stalled = new OutputBudget.Account(_budget, dropped.SetResult);

        for (var i = 0; i < 8; i++) stalled.Add(Read(new byte[100_000], isMulti));

        Assert.InRange(ofReaders, 30 * 100, 30 * 300);
        Assert.Equal(ofReaders, _budget.Used);
        await dropped.Task.WaitAsync(Hang.Limit);
    }

    [Fact]
    public void A_slow_reader_may_read_a_whole_tree_again_and_again()
    {
        var reader = Open();
        for (var round = 0; round < 3; round++)
        {
            for (var i = 0; i < 10; i++) reader.Add(Read(new byte[100_000]));
            Assert.NotEqual(0, _budget.Used);
            for (var i = 0; i < 10; i++) reader.RemoveOldest();
        }
    }

    [Fact]
    public void A_short_value_counts_with_its_reply_because_it_is_a_copy()
    {
        Open().Add(Read(new byte[256]));

        Assert.InRange(_budget.Used, 400, 500);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_list_is_dropped_when_writes_have_replaced_too_much_unless_it_is_the_oldest(bool isMulti)
    {
        var dropped = new TaskCompletionSource<string>();
        new OutputBudget.Account(_budget, () => dropped.SetResult("oldest")).Add(List(isMulti));
        var one = _budget.Used;
        new OutputBudget.Account(_budget, () => dropped.SetResult("second")).Add(List(isMulti));
        _budget.TreeChanged(100_000);
        new OutputBudget.Account(_budget, () => dropped.SetResult("newest")).Add(List(isMulti));
        Assert.Equal(3 * one, _budget.Used);

        _budget.TreeChanged(1);

        Assert.Equal(2 * one, _budget.Used);
        Assert.Equal("second", await dropped.Task.WaitAsync(Hang.Limit));
    }

    [Fact]
    public void Readers_that_make_progress_list_beside_any_number_of_writes()
    {
        OutputBudget.Account[] readers = [Open(), Open(), Open()];
        foreach (var reader in readers) reader.Add(List());
        var used = _budget.Used;

        for (var round = 0; round < 100; round++)
        {
            _budget.TreeChanged(90_000);
            foreach (var reader in readers) reader.Add(List());
            foreach (var reader in readers) reader.RemoveOldest();
        }

        Assert.Equal(used, _budget.Used);
    }

    private static ClientOutput[] List(bool isMulti = false)
    {
        var reply = new ChildrenReply(new ChildNames(default), default);
        return [new(1, 1, isMulti ? new MultiReply([reply]) : reply)];
    }

    private static ClientOutput[] Read(byte[] value, bool isMulti = false)
    {
        var reply = new DataReply(value, default);
        return [new(1, 1, isMulti ? new MultiReply([reply]) : reply)];
    }

    private static ClientOutput[] Piece(int bytes) => [new(1, 1, new PieceReply(new byte[bytes], More: false))];

    private OutputBudget.Account Open() => new(_budget, static () => { });
}
