namespace Akka.Zab.Client.Tests.Connection;

/// <summary>A client either gets its watches back, or gives up its session.</summary>
public sealed class WatchRestoreTests
{
    private readonly FakeServers _servers = new();

    public WatchRestoreTests()
    {
        var first = _servers.Accept();
        _servers.Call(new AddWatch("/w", AddWatchMode.Persistent));
        _servers.Serve(first, 0);
        _servers.Disconnect();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_session_ends_when_restoring_has_failed_for_its_timeout(bool isAnswered)
    {
        Fail(times: 18, pauseMs: 500, isAnswered);
        Assert.Equal(ConnectionState.Disconnected, _servers.Session.State);
        var call = _servers.Call(new GetData("/"));

        Fail(times: 1, pauseMs: 0, isAnswered);

        Assert.Equal(ConnectionState.Expired, _servers.Session.State);
        Assert.True(call.IsCompleted && _servers.IsStopped);
    }

    [Fact]
    public void A_few_failures_between_successes_keep_the_session()
    {
        for (var round = 0; round < 2; round++)
        {
            Fail(times: 9, pauseMs: 2000, isAnswered: false);
            _servers.Serve(_servers.Accept(), 0);
            Assert.Equal(ConnectionState.Connected, _servers.Session.State);
            _servers.Disconnect();
        }
    }

    private void Fail(int times, int pauseMs, bool isAnswered)
    {
        for (var i = 0; i < times; i++)
        {
            var sent = _servers.Accept().Sent;
            _servers.Answer(sent[0], DoneReply.Instance);
            var restore = sent[1];
            Assert.IsType<SetWatches>(restore.Operation);
            if (isAnswered) _servers.Answer(restore, new ErrorReply(ZabError.ThrottledOp));
            else _servers.Disconnect();
            _servers.Advance(pauseMs);
        }
    }
}
