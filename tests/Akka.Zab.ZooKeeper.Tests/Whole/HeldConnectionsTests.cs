using System.Diagnostics;
using System.Net;
using Akka.Zab.Client;
using Akka.Zab.TestKit;

namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>
/// Client connections through elections. Unless a test is about the bound, the hold and the sessions are longer than any wait, so
/// no timeout closes a connection.
/// </summary>
public sealed class HeldConnectionsTests
{
    private const string LongHold = "akka.zab.sessions.hold = 60s";
    private const string Reconfigurable = "reconfig = on, acl.skip = on, sessions.hold = 60s";
    private const int LongSessionMs = 1_800_000;
    private const int Create = 1, GetData = 4, Sync = 9, Ping = 11, EphemeralSequential = 3;

    [Fact]
    public async Task Clients_of_the_survivors_do_not_notice_a_leader_kill()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, LongHold);
        var leader = await ensemble.WaitForLeaderAsync();
        var survivors = ensemble.ServerIds.Except([leader]).Select(ensemble.SystemOf).ToArray();
        await using var load = await PipelinedLoad.StartAsync(survivors);

        await ensemble.KillLeaderAsync();

        await load.VerifyAsync();
    }

    [Fact]
    public async Task Clients_of_a_deposed_leader_continue_with_what_was_committed_without_it()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, LongHold);
        var leader = await ensemble.WaitForLeaderAsync();
        await using var load = await PipelinedLoad.StartAsync([.. ensemble.ServerIds.Select(ensemble.SystemOf)]);

        ensemble.Partition(leader);
        Assert.NotEqual(leader, await ensemble.WaitForLeaderAsync());
        ensemble.Heal();

        await load.VerifyAsync();
    }

    [Fact]
    [Trait("Tier", "System")] // The successor must catch up within one real tick, under load.
    public async Task Clients_of_voters_and_observers_notice_neither_a_leadership_transfer_nor_the_removal_of_the_leader()
    {
        int[] ids = [1, 2, 3, 4];
        // The fixture's scaled tick would give the successor a tenth of the time that it has by default.
        using var servers = new LocalEnsemble($"{Reconfigurable}, tick-time = 2s")
        {
            Size = 4,
            Observers = 1,
            HasClientPorts = true,
        };
        foreach (var id in ids) servers.Start(id);
        var first = await servers.ElectedAsync();
        var second = (first % 3) + 1;
        await using var admin = await ZabClient.ConnectAsync(
            $"{servers.ClientPort(first)}", new() { SessionTimeout = TimeSpan.FromMinutes(30) });
        await using var load = await PipelinedLoad.StartAsync(
            [.. ids.Select(id => servers.Servers[id])], remote: servers.Servers[4]);

        await admin.TransferLeadershipAsync(second);
        Assert.Equal(second, await servers.ElectedAsync(except: first));
        await load.ProgressAsync();
        await admin.ReconfigureAsync([], [second]);
        await servers.ElectedAsync(except: second);

        await load.VerifyAsync();
    }

    [Fact]
    public async Task Connections_are_closed_when_a_server_that_does_not_hold_them_becomes_the_leader()
    {
        using var servers = new LocalEnsemble(Reconfigurable) { HasClientPorts = true };
        // Server 3 wins a tie, so server 1 does not lead at first.
        servers.Start(3);
        servers.Start(2);
        servers.Start(1, $"{Reconfigurable}, sessions.hold = off");
        await servers.ElectedAsync(except: 1);
        using var session = await RawSession.OpenAsync(servers.ClientPort(2), LongSessionMs);
        Assert.Equal(0, await session.CreateAsync("/mine", "kept"u8.ToArray(), flags: 1));
        using var admin = await RawSession.OpenAsync(servers.ClientPort(3), LongSessionMs);

        await admin.SendAsync((int)OpCode.TransferLeadership, frame => frame.Int(1));

        Assert.Null(await session.NextAsync());
        Assert.Equal(1, await servers.ElectedAsync());
        using var again = await ReattachAsync(session, servers.ClientPort(2));
        Assert.Equal("kept", await again.GetAsync("/mine"));
    }

    [Fact]
    public async Task Local_sessions_are_upgraded_once_whether_they_ask_before_or_during_the_hold()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            3, $"akka.zab.sessions {{ local = on, local-upgrade = on }}\n{LongHold}");
        var leader = await ensemble.WaitForLeaderAsync();
        var sessions = await Task.WhenAll(
            Enumerable.Range(0, 12).Select(_ => RawSession.OpenAsync(PortOf(ensemble, leader), LongSessionMs)));
        using var staysLocal = await RawSession.OpenAsync(PortOf(ensemble, leader), LongSessionMs);
        Assert.Equal(0, await staysLocal.CreateAsync("/e"));

        foreach (var session in sessions[..8]) await UpgradeAsync(session);
        await CutOffAsync(ensemble, leader);
        foreach (var session in sessions[8..]) await UpgradeAsync(session);
        ensemble.Heal();

        foreach (var session in sessions) Assert.Equal(0, (await session.ReplyAsync()).Error);
        Assert.Equal(0, await staysLocal.SetAsync("/e", []));
        var reader = await ensemble.ConnectAsync();
        await reader.SyncAsync();
        var stats = await Task.WhenAll((await reader.GetChildrenAsync("/e")).Names.Select(name => reader.ExistsAsync($"/e/{name}")));
        Assert.Equal(sessions.Select(session => session.SessionId).Order(), stats.Select(stat => stat!.Value.EphemeralOwner).Order());
        foreach (var session in sessions) session.Dispose();

        static Task UpgradeAsync(RawSession session) =>
            session.SendAsync(Create, frame => frame.String("/e/").Buffer([]).OpenAcl().Int(EphemeralSequential));
    }

    [Fact]
    public async Task A_held_write_is_not_applied_after_its_client_has_moved()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, LongHold);
        var (leader, follower) = await RolesAsync(ensemble);
        using var session = await RawSession.OpenAsync(PortOf(ensemble, follower), LongSessionMs);
        await CutOffAsync(ensemble, follower);
        await session.SendAsync(Create, frame => frame.String("/abandoned").Buffer([]).OpenAcl().Int(0));

        using var moved = await ReattachAsync(session, PortOf(ensemble, leader));
        ensemble.Heal();

        Assert.Null(await session.NextAsync());
        Assert.Equal(0, await moved.CreateAsync("/abandoned"));
    }

    [Theory]
    [InlineData("akka.zab.sessions.hold = 1s", 1000)]
    [InlineData($"akka.zab.read-only-mode = on\n{LongHold}", 2000)]
    public async Task A_server_without_a_quorum_answers_nothing_until_the_hold_ends_or_read_only_mode_starts(string settings, int heldMs)
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, settings);
        var (_, follower) = await RolesAsync(ensemble);
        using var session = await RawSession.OpenAsync(PortOf(ensemble, follower), LongSessionMs);
        Assert.Equal(0, await session.CreateAsync("/a"));
        Assert.Equal("", await session.GetAsync("/a"));
        var held = Stopwatch.StartNew();

        await CutOffAsync(ensemble, follower);

        // A request that meets the close resets the connection.
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            await session.SendAsync(Ping);
            await session.SendAsync(GetData, frame => frame.String("/a").Bool(false));
            await session.SendAsync(Sync, frame => frame.String("/a"));
            await session.ReplyAsync();
        });
        // A slow machine only lengthens this time.
        Assert.InRange(held.ElapsedMilliseconds, heldMs / 2, long.MaxValue);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_cut_off_server_releases_a_client_with_the_shortest_default_timeout_before_its_session_expires()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, LongHold);
        var (leader, follower) = await RolesAsync(ensemble);
        using var session = await RawSession.OpenAsync(PortOf(ensemble, follower), timeoutMs: 4000);
        Assert.Equal(0, await session.CreateAsync("/mine", "kept"u8.ToArray(), flags: 1));

        ensemble.Partition(follower);

        Assert.Null(await session.NextAsync());
        using var moved = await ReattachAsync(session, PortOf(ensemble, leader));
        Assert.Equal("kept", await moved.GetAsync("/mine"));
    }

    [Fact]
    public async Task With_the_hold_off_an_election_closes_connections_and_keeps_sessions()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, "akka.zab.sessions.hold = off");
        var (_, follower) = await RolesAsync(ensemble);
        using var session = await RawSession.OpenAsync(PortOf(ensemble, follower), LongSessionMs);
        Assert.Equal(0, await session.CreateAsync("/mine", "kept"u8.ToArray(), flags: 1));

        await ensemble.KillLeaderAsync();

        Assert.Null(await session.NextAsync());
        using var again = await ReattachAsync(session, PortOf(ensemble, follower));
        Assert.Equal("kept", await again.GetAsync("/mine"));
    }

    private static IPEndPoint PortOf(TestEnsemble ensemble, int id) =>
        ZooKeeperPort.Get(ensemble.SystemOf(id)).Endpoint;

    private static async Task<(int Leader, int Follower)> RolesAsync(TestEnsemble ensemble)
    {
        var leader = await ensemble.WaitForLeaderAsync();
        return (leader, (leader % 3) + 1);
    }

    /// <summary>Partitions a server, and returns when its connections are held.</summary>
    private static async Task CutOffAsync(TestEnsemble ensemble, int id)
    {
        ensemble.Partition(id);
        await ensemble.WaitForLeaderAsync();
        // The replica answers this after it has suspended the sessions.
        Assert.False((await Zab.Get(ensemble.SystemOf(id)).StatusAsync()).Serving);
    }

    private static async Task<RawSession> ReattachAsync(RawSession session, IPEndPoint server)
    {
        var again = new RawSession(await RawSession.DialAsync(server));
        await again.ConnectAsync(LongSessionMs, session.SessionId, session.Password);
        Assert.Equal(session.SessionId, again.SessionId);
        return again;
    }
}
