using Akka.Zab.Migration;
using static Akka.Zab.Migration.Tests.ScriptedLeader;
using static Akka.Zab.Testing.HandwrittenFiles;

namespace Akka.Zab.Migration.Tests;

public sealed class ObserverSessionTests : IDisposable
{
    private readonly ScriptedLeader _leader = new();
    private readonly List<ObserverEvent> _events = [];
    private readonly QuorumConnection _connection;

    public ObserverSessionTests() =>
        _connection = QuorumConnection.Open(_leader.QuorumPort, new([], 1, Hang.Limit), default);

    public void Dispose()
    {
        _connection.Dispose();
        _leader.Dispose();
    }

    [Fact]
    public async Task A_snapshot_is_fuzzy_until_the_zxid_of_the_first_ping_after_UPTODATE()
    {
        var session = await AllButLastAsync(
            ObserverSession.NoHistory, Snap(At(2, 1), Znode("/n2-3", At(2, 3), acl: 9)), Ping(At(2, 1)), NewLeader(2), UpToDate,
            Ping(At(2, 3)), Inform(Create(2, 2)), Ping(At(2, 9)), Inform(Create(2, 3)));
        Assert.Empty(_events);

        session.Step();

        var snapshot = Assert.IsType<ObserverEvent.Snapshot>(_events[0]);
        Assert.Equal((At(2, 3), 3L, At(2, 9)), (snapshot.Zxid, snapshot.Tree.Count, session.LeaderZxid));
        Assert.NotNull(snapshot.Tree.Find("/n2-3"u8)!.Acl);
    }

    [Fact]
    public async Task A_diff_counts_only_once_the_leader_has_a_quorum_and_each_transaction_only_once()
    {
        var session = await AllButLastAsync(
            At(1, 1), Packet(13, At(1, 2)), Packet(2, At(1, 2), Encode(Create(1, 2))), Packet(4, At(1, 2)), Inform(Create(1, 2)),
            Packet(2, At(2, 1), Encode(Create(2, 1))), NewLeader(2), UpToDate);
        Assert.Equal((0, At(1, 1)), (_events.Count, session.ResumeFrom));

        session.Step();

        Assert.Equal(At(1, 2), Assert.Single(_events.OfType<ObserverEvent.Committed>()).Record.Zxid);
        Assert.Equal(new ObserverEvent.Synchronised(2), _events[^1]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_truncation_or_a_gap_leads_to_a_new_snapshot(bool truncates)
    {
        var session = await AllButLastAsync(At(1, 5), truncates ? Packet(14, At(1, 4)) : Inform(Create(1, 7)));

        Assert.Throws<InvalidDataException>(session.Step);

        Assert.Equal(ObserverSession.NoHistory, session.ResumeFrom);
    }

    [Fact]
    public async Task An_observer_claims_no_epoch_acknowledges_no_transaction_and_keeps_no_session_alive()
    {
        (await AllButLastAsync(At(1, 1), Packet(13, At(1, 1)), NewLeader(2), UpToDate, Inform(Create(2, 1)), Ping(At(2, 1)))).Step();
        _connection.Dispose();

        Assert.Equal(
            Encode(
                [
                    16, 0L, Encode([99L, 0x10000, 0L]), 0, 18, At(1, 1), Encode([-1]), 0, 3, At(2, 0), 0, 0, 3,
                    At(2, 0), 0, 0, 5, At(2, 1), 0, 0,
                ]),
            await _leader.ReceivedAsync());
    }

    [Fact]
    public async Task A_reconfiguration_replaces_the_known_voters()
    {
        var reconfig = Record(At(2, 1), 16, "/zookeeper/config", "server.4=d:1:2", -1);
        var session = await AllButLastAsync(
            At(1, 1), Packet(13, 0), NewLeader(2, "server.1=a:1:2"), UpToDate,
            Packet(19, At(2, 1), Encode([4L, reconfig])));
        Assert.Equal("server.1=a:1:2", session.Configuration);

        session.Step();

        Assert.Equal("server.4=d:1:2", session.Configuration);
    }

    private async Task<ObserverSession> AllButLastAsync(long known, params object[][] packets)
    {
        await _leader.ServeAsync([LeaderInfo(2), .. packets]);
        var session = new ObserverSession(_connection, known, _events.Add);
        session.Join(99);
        for (var i = 1; i < packets.Length; i++) session.Step();
        return session;
    }
}
