namespace Akka.Zab.Client.Tests.Connection;

public class SessionMachineTests
{
    [Fact]
    public void A_default_acl_whose_subject_has_byte_escapes_is_a_warning()
    {
        var options = new ZabClientOptions { DefaultAcl = [new(Permissions.All, "x509", @"O=M\C3\BCller")] };

        Assert.Contains("Write O=Müller", Assert.Single(new FakeServers(options).Warnings));
    }

    [Fact]
    public async Task Without_a_server_the_session_expires_after_its_timeout_and_calls_fail_with_the_reason()
    {
        var servers = new FakeServers();
        servers.Accept();
        servers.Disconnect();
        servers.Machine.OnRefused(DisconnectReason.NotServing, "Connection refused");
        var (read, write) = (servers.Call(new GetData("/a")), servers.Call(new Delete("/a")));

        servers.Advance(8999);
        Assert.Equal(ConnectionState.Disconnected, servers.Session.State);
        Assert.False(read.IsCompleted);
        servers.Advance(1);

        Assert.Equal(ConnectionState.Expired, servers.Session.State);
        Assert.True(servers.IsStopped);
        Assert.False(await servers.Session.Hub.Events.WaitToReadAsync().AsTask().WaitAsync(Hang.Limit));
        foreach (var reply in await Task.WhenAll(read, write, servers.Call(new Exists("/later"))))
        {
            var failure = Assert.IsType<SessionExpiredException>(Assert.IsType<ErrorReply>(reply).ToException("/a"));
            Assert.StartsWith(
                "/a: The session has expired, because no server could be reached within its timeout of 9 s: one:2181 (",
                failure.Message);
        }
    }

    [Fact]
    public void The_time_that_a_server_was_silent_counts_towards_the_expiry()
    {
        var servers = new FakeServers();
        var connection = servers.Accept();
        servers.Advance(6000);
        Assert.True(connection.IsDetached);

        servers.Advance(5999);
        Assert.Equal(ConnectionState.Disconnected, servers.Session.State);
        servers.Advance(1);
        Assert.Equal(ConnectionState.Expired, servers.Session.State);
    }

    [Fact]
    public void Each_outage_has_the_whole_timeout()
    {
        var servers = new FakeServers();
        servers.Accept();
        for (var outage = 0; outage < 3; outage++)
        {
            servers.Disconnect();
            servers.Advance(8999);
            servers.Accept();
            Assert.Equal(ConnectionState.Connected, servers.Session.State);
        }
    }

    [Fact]
    public void With_local_expiry_off_calls_wait_indefinitely()
    {
        var servers = new FakeServers(new ZabClientOptions { ExpireSessionLocally = false });
        servers.Accept();
        servers.Disconnect();
        var read = servers.Call(new GetData("/a"));

        servers.Advance(100_000);

        Assert.False(read.IsCompleted);
        Assert.Equal(new GetData("/a"), Assert.Single(servers.Accept().Sent).Operation);
    }

    [Fact]
    public void A_login_that_every_server_refuses_does_not_postpone_the_expiry()
    {
        var servers = new FakeServers(new ZabClientOptions { Sasl = new SaslCredentials("bob", "wrong") });
        for (var attempt = 0; attempt < 9; attempt++)
        {
            servers.Answer(Assert.Single(servers.Accept().Sent), new ErrorReply(ZabError.AuthFailed));
            servers.Advance(1000);
        }

        Assert.Equal(ConnectionState.Expired, servers.Session.State);
    }

    [Fact]
    public void Reconnects_back_off_when_servers_accept_the_client_and_drop_it()
    {
        var servers = new FakeServers();
        var isImmediate = new List<bool>();
        for (var i = 0; i < 5; i++) isImmediate.Add(ReconnectsAtOnce(static _ => { }));
        Assert.Equal([true, true, true, false, false], isImmediate);

        Assert.True(ReconnectsAtOnce(connection =>
        {
            _ = servers.Call(new Exists("/"));
            servers.Answer(connection.Sent[^1], new StatReply(default));
        }));

        bool ReconnectsAtOnce(Action<FakeConnection> use)
        {
            use(servers.Accept());
            var before = servers.Attempts.Count;
            servers.Disconnect();
            var atOnce = servers.Attempts.Count > before;
            servers.Advance(1000);
            Assert.Equal(before + 1, servers.Attempts.Count);
            return atOnce;
        }
    }

    [Fact]
    public async Task A_request_that_cannot_be_encoded_fails_alone()
    {
        var servers = new FakeServers();
        var connection = servers.Accept();

        var (bad, good) = (servers.Call(new Delete("/unencodable")), servers.Call(new Delete("/a")));
        servers.Answer(Assert.Single(connection.Sent), DoneReply.Instance);

        Assert.Equal(new ErrorReply(ZabError.MarshallingError), await bad);
        Assert.IsType<DoneReply>(await good);
    }

    [Fact]
    public async Task A_read_so_large_that_ZooKeeper_drops_the_connection_is_not_repeated()
    {
        var servers = new FakeServers();
        servers.Accept();
        var huge = servers.Call(new GetData("/" + new string('a', 2_000_000)));
        _ = servers.Call(new GetData("/a"));

        servers.Disconnect();

        Assert.Contains("2,000,001 bytes", Assert.IsType<ErrorReply>(await huge).Detail);
        Assert.Equal(new GetData("/a"), Assert.Single(servers.Accept().Sent).Operation);
    }

    [Fact]
    public async Task Errors_name_both_sizes_for_a_large_request_and_the_setting_for_a_TTL_create()
    {
        var servers = new FakeServers();
        var connection = servers.Accept(requestLimit: 1000);
        var large = servers.Call(new SetData("/a", new byte[5000]));
        var timed = servers.Call(new Create("/b", [], Acl.Open, CreateMode.PersistentWithTtl));

        servers.Answer(connection.Sent[0], new ErrorReply(ZabError.MarshallingError));
        servers.Answer(connection.Sent[1], new ErrorReply(ZabError.Unimplemented));

        Assert.StartsWith("The request has 5,026 bytes, but the server accepts at most 1,000.", ((ErrorReply)await large).Detail);
        Assert.Contains("akka.zab.extended-types", ((ErrorReply)await timed).Detail);
    }

    [Fact]
    public async Task Calls_after_disposal_fail_and_earlier_ones_are_sent_before_the_close()
    {
        var servers = new FakeServers();
        var connection = servers.Accept();
        _ = servers.Call(new Delete("/a"));

        servers.Machine.Close();

        Assert.Equal([new Delete("/a"), new CloseSession()], connection.Sent.Select(static sent => sent.Operation));
        Assert.Contains("disposed", ((ErrorReply)await servers.Call(new Exists("/"))).Detail);
    }
}
