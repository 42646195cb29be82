namespace Akka.Zab.Client.Tests.Connection;

/// <summary>Which replies extend the session lease. The session timeout is 9 s.</summary>
public class LeaseRenewalTests
{
    private readonly FakeServers _servers = new();

    private SessionLease Lease => _servers.Session.Lease;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_of_a_client_that_was_answered_all_the_time_is_enough_for_a_lasting_lock(bool isZooKeeper)
    {
        for (var idleMs = 0; idleMs < 13_000; idleMs += 370)
        {
            var servers = new FakeServers();
            var connection = servers.Accept(isZooKeeper: isZooKeeper);
            servers.Serve(connection, idleMs);

            _ = servers.Call(new Delete("/a"));
            servers.Serve(connection, 0);

            Assert.True(servers.Session.Lease.IsCertainToLast, $"after {idleMs} ms");
            var lost = servers.Hold();
            servers.Serve(connection, 6000);
            Assert.False(lost.IsCompleted, $"after {idleMs} ms");
        }
    }

    [Fact]
    public void After_a_pause_writes_prove_nothing_and_a_sync_does()
    {
        var connection = _servers.Accept();
        _servers.Pause(8500);

        Ask(connection, new Delete("/a"));
        Ask(connection, new Delete("/b"));
        Assert.False(Lease.IsCertain);

        Ask(connection, new Sync("/"));
        Assert.True(Lease.IsCertainToLast);
    }

    [Fact]
    public void A_sync_that_may_have_been_queued_before_the_expiry_needs_a_second_one()
    {
        var connection = _servers.Accept();
        _servers.Pause(9500);

        Ask(connection, new Sync("/"));
        Assert.False(Lease.IsCertain);

        Ask(connection, new Sync("/"));
        Assert.True(Lease.IsCertainToLast);
    }

    [Fact]
    public void After_a_pause_ZooKeeper_must_have_had_time_for_a_report_of_the_follower()
    {
        var connection = _servers.Accept(isZooKeeper: true);
        _servers.Pause(8500);
        Ask(connection, new Sync("/"));

        _servers.Serve(connection, 2249);
        Ask(connection, new Sync("/"));
        Assert.False(Lease.IsCertain);

        _servers.Serve(connection, 1);
        Ask(connection, new Sync("/"));
        Assert.True(Lease.IsCertainToLast);
    }

    [Fact]
    public void A_grant_that_is_read_after_a_pause_counts_from_the_attempt()
    {
        _servers.Pause(8500);

        Ask(_servers.Accept(), new Delete("/a"));

        Assert.False(Lease.IsCertain);
    }

    [Fact]
    public void A_holder_keeps_its_lease_while_its_own_reads_queue_for_longer_than_the_timeout()
    {
        var servers = new FakeServers(new ZabClientOptions { MaxOutstandingRequests = 100 });
        var connection = servers.Accept();
        _ = servers.Call(new Delete("/a"));
        servers.Serve(connection, 0);
        var lost = servers.Hold();

        var reads = Enumerable.Range(0, 20_000).Select(n => servers.Call(new Exists($"/{n}"))).ToList();
        while (!reads[^1].IsCompleted)
        {
            servers.Advance(1);
            servers.AnswerNext(connection);
        }

        Assert.False(lost.IsCompleted);
        Assert.Equal(
            Enumerable.Range(0, 20_000).Select(static n => $"/{n}"),
            connection.Sent.Select(static sent => sent.Operation).OfType<Exists>().Select(static read => read.Path));
    }

    private void Ask(FakeConnection connection, Request request)
    {
        _ = _servers.Call(request);
        _servers.Serve(connection, 0);
    }
}
