using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Replica;

public sealed class ResultTableTests
{
    private ResultTable _table = new(ResultTable.MaxBytes);

    [Fact]
    public void A_mark_drops_the_results_up_to_the_mark_before_it()
    {
        Apply(1, [3, 4, 7, 8, 11]);
        Assert.Equal([8, 11], Read(1).Results.Select(static result => result.Xid));
    }

    [Theory]
    [InlineData(49, int.MaxValue)]
    [InlineData(50, 0)]
    public void A_missing_connection_proves_something_only_after_the_snapshot(long afterZxid, int lastXid)
    {
        Apply(1, [2]);
        _table.Reset(50);
        Assert.Equal(lastXid, _table.Read(1, new GetResults(5, 2, afterZxid)).LastXid);
    }

    [Fact]
    public void Eviction_takes_the_least_recent_session_and_keeps_its_last_xid()
    {
        _table = new ResultTable(4096);
        for (var session = 1; session <= 5; session++) Apply(session, EvenXids(100));

        Assert.InRange(_table.Bytes, 1, 4096);
        Assert.Equal((200, 0), (Read(1).LastXid, Read(1).Results.Count));
        Assert.Equal(200, Read(2).Results[^1].Xid);
    }

    [Fact]
    public void Results_outlast_reattachments_and_go_with_their_session()
    {
        Apply(1, [2]);
        _table.Applied(new(new(9, 0, 1, RequestIds.Tracked(6, 0)), new OpenSessionTxn([], 1)), DoneReply.Instance);
        Assert.Single(Read(1).Results);
        Assert.Empty(Read(2).Results);

        _table.Applied(new(new(10, 0, 1, 0), new CloseSessionTxn([])), null);
        Assert.Equal(0, _table.Bytes);
    }

    [Fact]
    public void Many_results_come_in_pages()
    {
        Apply(1, EvenXids(5000));
        var first = Read(1);
        var second = Read(1, first.Results[^1].Xid + 1);
        Assert.Equal((true, false), (first.More, second.More));
        Assert.Equal(EvenXids(5000), first.Results.Concat(second.Results).Select(static result => result.Xid));
    }

    private static IEnumerable<int> EvenXids(int count) => Enumerable.Range(1, count).Select(static n => 2 * n);

    private ResultPage Read(long session, int firstXid = 0) => _table.Read(session, new GetResults(5, firstXid, 0));

    private void Apply(long session, IEnumerable<int> xids)
    {
        foreach (var xid in xids)
            _table.Applied(new(new(1, 0, session, RequestIds.Tracked(5, xid)), CheckTxn.Instance), DoneReply.Instance);
    }
}
