namespace Akka.Zab.Client.Tests.Connection;

/// <summary>What the session machine does with the writes of a tracked connection that it has lost.</summary>
public sealed class WriteRecoveryTests
{
    private static readonly ErrorReply Unknown = new(ZabError.ConnectionLoss);
    private static readonly ErrorReply Refusal = new(ZabError.NoNode);
    private static readonly Reply Done = DoneReply.Instance;

    private FakeServers _servers = new();
    private int _connections;

    [Fact]
    public void Known_results_complete_and_the_rest_is_sent_again_before_later_calls()
    {
        var (calls, xids) = Lose(new Delete("/a"), new Delete("/b"), new Sync("/"), new Delete("/c"));
        _servers.Call(new Delete("/d"));

        var next = Accept();
        Assert.Equal([new GetResults(1, xids[0], 100)], Sent(next));
        Answer(next, new(xids[1], [new(xids[0], Refusal), new(xids[1], Done)]));

        Assert.Equal([Refusal, Done, null, null], Replies(calls));
        Assert.Equal([new Sync("/"), new Delete("/c"), new Delete("/d")], Sent(next)[1..]);
    }

    [Fact]
    public void An_evicted_result_is_unknown_and_is_not_sent_again()
    {
        var (calls, xids) = Lose(new Delete("/a"), new Delete("/b"));
        var next = Accept();
        Answer(next, new(xids[0], []));

        Assert.Equal([Unknown, null], Replies(calls));
        Assert.Equal([new Delete("/b")], Sent(next)[1..]);
    }

    [Theory]
    [InlineData("snapshot")]
    [InlineData("error")]
    [InlineData("malformed")]
    [InlineData("ZooKeeper")]
    public void Without_proof_a_write_is_unknown_and_none_follows_it(string cause)
    {
        var (calls, _) = Lose(new Delete("/a"));
        var later = _servers.Call(new Delete("/b"));

        var next = cause == "ZooKeeper" ? _servers.Accept() : Accept();
        if (cause == "snapshot") Answer(next, ResultPage.Unknown);
        if (cause == "error") _servers.Answer(next.Sent[0], new ErrorReply(ZabError.ThrottledOp));
        if (cause == "malformed") _servers.Answer(next.Sent[0], new PieceReply([0, 0], false));

        Assert.Equal([Unknown, Unknown], Replies([.. calls, later]));
        Assert.Empty(Sent(next).OfType<Delete>());
    }

    [Fact]
    public void Pages_continue_on_a_third_connection()
    {
        var (calls, xids) = Lose(new Delete("/a"), new DeleteTree("/b"));
        Answer(Accept(), new(xids[1], [new(xids[0], Done)], More: true));
        _servers.Disconnect();

        var third = Accept();
        Assert.Equal([new GetResults(1, xids[0] + 1, 100)], Sent(third));
        Answer(third, new(xids[1], [new(xids[1], new MultiReply([Done, Done]))]));
        Assert.Equal([Done, Done], Replies(calls));
    }

    [Fact]
    public void A_read_fails_only_if_a_later_write_of_its_znode_took_effect()
    {
        var (calls, xids) = Lose(
            new Exists("/a"), new Exists("/b"), new Exists("/c"), new Delete("/a"), new Delete("/b"), new Delete("/c"));
        var next = Accept();
        Answer(next, new(xids[4], [new(xids[3], Done), new(xids[4], Refusal)]));

        Assert.Equal(ErrorDetails.ReadOvertaken, Replies(calls)[0]);
        Assert.Equal([new Exists("/b"), new Exists("/c"), new Delete("/c")], Sent(next)[1..]);
    }

    [Fact]
    public void Credentials_and_watches_precede_the_query_and_a_lost_login_precedes_its_write()
    {
        var first = Accept();
        _servers.Call(new AddAuth("digest", [1]));
        _servers.Call(new AddWatch("/w", AddWatchMode.Persistent));
        _servers.Serve(first, 0);
        _servers.Call(new AddAuth("digest", [2]));
        _servers.Call(new Delete("/a"));
        _servers.Disconnect();

        var next = Accept();
        foreach (var request in next.Sent[..3]) _servers.Answer(request, Done);
        Answer(next, ResultPage.None);
        Assert.Equal(
            [
                typeof(AddAuth), typeof(ResumeWatch), typeof(SetWatches), typeof(GetResults), typeof(AddAuth),
                typeof(Delete),
            ],
            Sent(next).Select(static request => request.GetType()));
    }

    [Fact]
    public void A_recovered_name_leaves_the_chroot_and_does_not_renew_the_lease()
    {
        _servers = new(new() { Chroot = "/app" });
        var (calls, xids) = Lose(new Create("/n-", [], Acl.Open, CreateMode.EphemeralSequential));
        var (next, until) = (Accept(), _servers.Session.Lease.Until);
        Answer(next, new(xids[0], [new(xids[0], new CreatedReply("/app/n-7", default))]));

        Assert.Equal([new CreatedReply("/n-7", default)], Replies(calls));
        Assert.Equal(until, _servers.Session.Lease.Until);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outage_ends_the_wait_when_it_ends_other_calls(bool expires)
    {
        _servers = new(new() { ExpireSessionLocally = expires });
        var (calls, _) = Lose(new Delete("/a"));
        _servers.Advance(8_999);
        Assert.False(calls[0].IsCompleted);
        _servers.Advance(1);
        Assert.Equal([expires ? Unknown : null], Replies(calls));
    }

    [Fact]
    public void The_close_follows_the_writes_that_are_sent_again()
    {
        Lose(new Delete("/a"));
        _servers.Machine.Close();
        var next = Accept();
        Answer(next, ResultPage.None);
        Assert.Equal([new Delete("/a"), new CloseSession()], Sent(next)[1..]);
    }

    [Fact]
    public void A_write_that_breaks_every_connection_is_given_up()
    {
        var (calls, _) = Lose(new Delete("/a"));
        for (var i = 0; i < 10; i++)
        {
            Assert.False(calls[0].IsCompleted);
            Answer(Accept(), ResultPage.None);
            _servers.Disconnect();
        }
        Assert.Equal([Unknown], Replies(calls));
    }

    [Fact]
    public void A_mark_follows_only_an_answered_mark_and_xids_end_before_they_overflow()
    {
        var xids = new WriteXids(int.MaxValue - 23);
        var sent = new List<int>();
        while (!xids.IsExhausted)
        {
            sent.Add(xids.Next(new Delete("/a")));
            xids.Sent(sent[^1]);
            if (sent.Count == 2) xids.Answered(sent[0]);
        }
        Assert.Equal([true, false, true, false], sent.Select(WriteXids.IsMark));
        Assert.Equal(sent.Distinct().Order(), sent);
    }

    [Fact]
    public void Every_kind_of_result_survives_its_encoding()
    {
        var stat = new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        Reply[] parts = [Done, Refusal, new StatReply(stat), new CreatedReply("/ä", stat), new DataReply(null, stat)];
        var page = ResultPage.Decode(new ResultPage(9, [new(3, new MultiReply(parts, ZabError.NoNode))]).Encode());
        var multi = Assert.IsType<MultiReply>(Assert.Single(page.Results).Reply);
        Assert.Equal(parts, multi.Results);
        Assert.Equal((9, 3, ZabError.NoNode), (page.LastXid, page.Results[0].Xid, multi.Error));
    }

    private static Request[] Sent(FakeConnection connection) => [.. connection.Sent.Select(sent => sent.Operation)];

    private static List<Reply?> Replies(Task<Reply>[] calls) =>
        [.. calls.Select(static call => call.IsCompleted ? call.Result : null)];

    private FakeConnection Accept() => _servers.Accept(1 << 20, tracking: new(++_connections, 100));

    private void Answer(FakeConnection to, ResultPage page) => _servers.Answer(to.Sent[^1], page.Encode());

    private (Task<Reply>[] Calls, int[] Xids) Lose(params Request[] requests)
    {
        var connection = Accept();
        var calls = Array.ConvertAll(requests, _servers.Call);
        _servers.Disconnect();
        return (calls, [.. connection.Sent.Select(static sent => sent.Xid)]);
    }
}
