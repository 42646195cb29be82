namespace Akka.Zab.Client.Tests.Connection;

/// <summary>When a client leaves a silent server. The session timeout is 9 s unless a test names another.</summary>
public class SilentServerTests
{
    private readonly FakeServers _servers = new();

    [Theory]
    [InlineData(4000, 0)]
    [InlineData(4000, 2)]
    [InlineData(10_000, 0)]
    [InlineData(10_000, 2)]
    [InlineData(40_000, 2)]
    public void A_holder_reaches_another_server_before_its_lease_ends(int timeoutMs, int silentAddresses)
    {
        var (connection, lost) = Hold(timeoutMs);
        for (var failure = 0; failure < 3; failure++)
        {
            var attempts = _servers.Attempts.Count + 1 + silentAddresses;
            AdvanceUntil(() => _servers.Attempts.Count == attempts);
            _servers.Advance(100);
            connection = _servers.Accept(timeoutMs: timeoutMs);
            _servers.Serve(connection, timeoutMs);
            Assert.False(lost.IsCompleted);
        }
    }

    [Theory]
    [InlineData(4000)]
    [InlineData(10_000)]
    public void An_idle_client_gets_past_two_more_silent_addresses_within_its_timeout(int timeoutMs)
    {
        _servers.Accept(timeoutMs: timeoutMs);

        _servers.Advance(timeoutMs - 200);

        Assert.InRange(_servers.Attempts.Count, 4, 6);
    }

    [Fact]
    public void Attempts_get_their_whole_timeout_again_when_short_ones_do_not_help()
    {
        Hold();
        AdvanceUntil(() => _servers.Attempts.Count == 6);

        _servers.Advance(1999);

        Assert.Equal(6, _servers.Attempts.Count);
    }

    [Fact]
    public void An_attempt_over_a_slow_link_has_time_for_its_round_trips()
    {
        var connection = _servers.Accept();
        _ = _servers.Call(new Sync("/"));
        _servers.Advance(300);
        _servers.Serve(connection, 0);
        _ = _servers.Hold();
        AdvanceUntil(() => connection.IsDetached);

        _servers.Advance(1200);

        Assert.Equal(2, _servers.Attempts.Count);
    }

    [Theory]
    [InlineData(4000)]
    [InlineData(10_000)]
    public void A_connection_that_is_held_through_an_election_stays(int timeoutMs)
    {
        var (connection, lost) = Hold(timeoutMs);
        AdvanceUntil(() => connection.Sent.Count > connection.Answered);

        _servers.Advance((timeoutMs / 5) + 100);
        _servers.Serve(connection, timeoutMs);

        Assert.False(connection.IsDetached || lost.IsCompleted);
    }

    [Fact]
    public void A_large_write_of_a_holder_is_not_cut_off()
    {
        var (connection, _) = Hold();
        _ = _servers.Call(new SetData("/a", new byte[500_000]));

        _servers.Advance(5000);

        Assert.False(connection.IsDetached);
    }

    [Fact]
    public void A_reply_that_arrives_slowly_is_not_cut_off()
    {
        var (connection, _) = Hold();
        _ = _servers.Call(new GetData("/a"));
        for (var i = 0; i < 8; i++)
        {
            _servers.Advance(1000);
            _servers.Machine.OnHeard();
        }

        Assert.False(connection.IsDetached);
    }

    [Fact]
    public void A_slow_request_is_cut_off_once_and_a_prompt_one_makes_the_client_alert_again()
    {
        var (first, lost) = Hold();
        _ = _servers.Call(new Delete("/slow"));
        _servers.Advance(2300);
        Assert.True(first.IsDetached);

        var second = _servers.Accept();
        for (var i = 0; i < 2; i++)
        {
            _servers.Serve(second, 0);
            _ = _servers.Call(new Delete("/slow"));
            _servers.Advance(2500);
            _servers.Serve(second, 2000);
        }
        Assert.False(second.IsDetached || lost.IsCompleted);

        _ = _servers.Call(new Delete("/fast"));
        _servers.Serve(second, 0);
        _ = _servers.Call(new Delete("/slow"));
        _servers.Advance(2300);
        Assert.True(second.IsDetached);
    }

    [Theory]
    [InlineData(true, 2600)]
    [InlineData(false, 4000)]
    public void A_pause_of_the_client_is_no_evidence_against_the_server(bool isHolder, int pauseMs)
    {
        var connection = isHolder ? Hold().Connection : _servers.Accept();
        AdvanceUntil(() => connection.Sent.Count > connection.Answered);

        _servers.Pause(pauseMs);
        _servers.Advance(100);
        _servers.Serve(connection, 9000);

        Assert.False(connection.IsDetached);
    }

    [Fact]
    public void A_client_whose_timers_are_always_late_still_leaves_a_silent_server()
    {
        var connection = _servers.Accept();

        for (var i = 0; i < 4; i++) _servers.Pause(4000);

        Assert.True(connection.IsDetached);
    }

    private (FakeConnection Connection, Task Lost) Hold(int timeoutMs = 9000)
    {
        var connection = _servers.Accept(timeoutMs: timeoutMs);
        _ = _servers.Call(new Sync("/"));
        _servers.Serve(connection, 0);
        return (connection, _servers.Hold());
    }

    private void AdvanceUntil(Func<bool> condition)
    {
        for (var ms = 0; !condition(); ms++)
        {
            Assert.True(ms < 60_000, "The condition was not met within a minute of virtual time.");
            _servers.Advance(1);
        }
    }
}
