namespace Akka.Zab.Client.Tests.Connection;

/// <summary>Writes above the default limit of Apache ZooKeeper, which closes the connection at them.</summary>
public class OversizeRequestTests
{
    private static readonly SetData Large = new("/a", new byte[2_000_000]), Smaller = new("/a", new byte[1_500_000]);

    private readonly FakeServers _servers = new();

    [Fact]
    public async Task After_three_losses_that_size_is_refused_for_a_minute()
    {
        await LoseAsync(times: 3);
        var connection = _servers.Accept();

        var refused = _servers.Call(Large);

        Assert.Empty(connection.Sent);
        var refusal = Assert.IsType<ErrorReply>(await refused);
        Assert.Equal(ZabError.MarshallingError, refusal.Error);
        Assert.Contains("jute.maxbuffer", refusal.Detail);
        await SucceedAsync(connection, Smaller);
        Assert.Equal(refusal, await _servers.Call(Large).WaitAsync(Hang.Limit));
        _servers.Serve(connection, ms: 60_000);
        await SucceedAsync(connection, Large);
    }

    [Fact]
    public async Task A_raised_limit_stays_usable_through_occasional_losses()
    {
        for (var round = 0; round < 3; round++)
        {
            await LoseAsync(times: 2);
            await SucceedAsync(_servers.Accept(), Large);
            _servers.Disconnect();
        }
    }

    [Fact]
    public async Task Losses_at_a_server_that_announces_its_limit_cause_no_refusal()
    {
        await LoseAsync(times: 4, requestLimit: 4 << 20);

        await SucceedAsync(_servers.Accept(4 << 20), Large);
    }

    [Fact]
    public async Task A_server_that_announces_its_limit_gets_the_size_that_others_have_lost()
    {
        await LoseAsync(times: 3);

        await SucceedAsync(_servers.Accept(4 << 20), Large);
    }

    private async Task LoseAsync(int times, int? requestLimit = null)
    {
        for (var i = 0; i < times; i++)
        {
            _servers.Accept(requestLimit);
            var write = _servers.Call(Large);
            _servers.Disconnect();
            Assert.Equal(new ErrorReply(ZabError.ConnectionLoss), await write.WaitAsync(Hang.Limit));
        }
    }

    private async Task SucceedAsync(FakeConnection connection, Request request)
    {
        var call = _servers.Call(request);
        _servers.Serve(connection, ms: 0);
        Assert.IsType<DoneReply>(await call.WaitAsync(Hang.Limit));
    }
}
