using System.Text;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Formats server messages with the names of ZooKeeper and the ZAB papers, for the DEBUG log and the simulation's scripts. A zxid
/// is written as epoch and counter: 2.7. The text never contains znode data, ACLs or secrets.
/// </summary>
internal static class MessageText
{
    public static string Of(long zxid) => $"{Zxid.Epoch(zxid)}.{Zxid.Counter(zxid)}";

    /// <summary>A run of transactions.</summary>
    public static string Of(long first, long last) => first == last ? Of(first) : $"{Of(first)} to {Of(last)}";

    public static string Of(IServerMessage message) => message switch
    {
        Notification vote => $"VOTE {Of(vote.Vote)}, {Of(vote.State)} in round {vote.Round}"
            + (vote.Eligibility.HasVote() ? "" : ", and has no vote")
            + (vote.Suspects ? ", suspects the leader" : "")
            + (vote.Excluded.Count == 0 ? "" : $", without {string.Join(' ', vote.Excluded.ToBytes())}"),
        FollowerInfo { Role: MemberRole.Observer } info => $"OBSERVERINFO accepted epoch {info.AcceptedEpoch}",
        FollowerInfo info => $"FOLLOWERINFO accepted epoch {info.AcceptedEpoch}",
        LeaderInfo info => $"LEADERINFO epoch {info.Epoch}",
        AckEpoch ack => $"ACKEPOCH current epoch {ack.CurrentEpoch}, history ends at {Of(ack.LastZxid)}"
            + (ack.Counts ? "" : ", no promise"),
        SyncDiff diff => $"DIFF after {Of(diff.After)}",
        SyncTrunc trunc => $"TRUNC to {Of(trunc.To)}",
        SyncSnapshot snap => $"SNAP of {Of(snap.Zxid)}{(snap.Last ? "" : ", more to come")}",
        SyncSnapshotTaken => "SNAP taken",
        SyncBatchesTaken => "HISTORY taken",
        SyncBatch batch => $"HISTORY {Of(batch.FirstZxid, batch.LastZxid, batch.Bytes)}",
        NewLeader leader => $"NEWLEADER epoch {leader.Epoch}, history ends at {Of(leader.LastZxid)}",
        AckNewLeader ack => $"ACK of NEWLEADER, history ends at {Of(ack.LastZxid)}",
        UpToDate upToDate => $"UPTODATE committed {Of(upToDate.Committed)}",
        Propose propose => $"PROPOSAL {Of(propose.FirstZxid, propose.LastZxid, propose.Bytes)}, "
            + $"committed {Of(propose.Committed)}"
            + (propose.Origins is { } origins ? $", acknowledge to {string.Join(' ', origins)}" : ""),
        Ack ack => $"ACK {Of(ack.Zxid)}",
        Held held => $"HELD {Of(held.Zxid)}{(held.Suffices ? "" : ", needs peers")}",
        PeerAck ack => $"PEER ACK {Of(ack.Zxid)}",
        Commit commit => $"COMMIT {Of(commit.Zxid)}",
        Inform inform => $"INFORM {Of(inform.FirstZxid, inform.LastZxid, inform.Bytes)}",
        PeerPing ping => $"PING {ping.Question}{(ping.Collects ? ", sessions are due" : "")}",
        PeerPong pong => $"PONG {pong.Question}{Touched(pong.Touched.Length)}"
            + (pong.Collected == 0 ? "" : $", complete up to PING {pong.Collected}"),
        Heartbeat heartbeat => heartbeat.Hears ? "HEARTBEAT" : "HEARTBEAT, does not hear the learner",
        HeartbeatReply => "HEARTBEAT REPLY",
        MemoryLimits limits => $"LIMITS tree {limits.TreeBytes} bytes, behind {limits.BehindBytes} bytes",
        CheckDigest check => $"CHECK DIGEST at {Of(check.Zxid)}",
        TreeDigest digest => $"DIGEST at {Of(digest.Zxid)} is {digest.Digest:x16}",
        ForwardWrites => "REQUEST",
        ForwardAnswers => "ANSWERS",
        LinkBroken { Successor: not 0 } broken => $"LINK BROKEN {broken.Reason}, vote for {broken.Successor}",
        LinkBroken broken => $"LINK BROKEN {broken.Reason}",
        _ => message.GetType().Name,
    };

    public static string Of(ServerRole state) => state.ToString().ToLowerInvariant();

    private static string Of(in Vote vote) => vote switch
    {
        { Leader: 0 } => "for nobody",
        { Epoch: Vote.OfNewServer } => $"for {vote.Leader} (no history)",
        _ => $"for {vote.Leader} (epoch {vote.Epoch}, {Of(vote.Zxid)})",
    };

    /// <summary>The transactions of a batch.</summary>
    public static string Of(long first, long last, byte[] bytes) => string.Join(
        ", ", TxnCodec.Decode(new TxnBatch(first, last, bytes)).Select(txn => $"{Of(txn.Header.Zxid)} {Of(txn.Body)}"));

    private static string Of(Txn body) => body switch
    {
        CreateTxn { EphemeralOwner: not 0 } create => $"create ephemeral {create.Path}",
        CreateTxn create => $"create {create.Path}",
        DeleteTxn delete => $"delete {delete.Path}",
        SetDataTxn set => $"set {set.Path}",
        MultiTxn multi => $"multi ({string.Join("; ", multi.Parts.Select(Of))})",
        OpenSessionTxn => "open session",
        ReconfigTxn reconfig => $"reconfig to {Members(reconfig.Config)}",
        RefusalTxn refusal => $"refusal {refusal.Error}",
        ReadmitTxn => "re-admit voter",
        CloseSessionTxn { Ephemerals: [] } => "close session",
        CloseSessionTxn close => $"close session, delete {string.Join(' ', close.Ephemerals)}",
        SetAclTxn or SetSequenceTxn or CheckTxn => body.GetType().Name,
    };

    private static string Members(byte[] config) =>
        EnsembleText.TryParse(Encoding.UTF8.GetString(config), out var ensemble)
            ? string.Join(' ', ensemble.Members.Select(
                member => member.Role == MemberRole.Participant ? $"{member.Id}" : $"{member.Id} (observer)"))
            : "an invalid configuration";

    private static string Touched(int sessions) => sessions switch
    {
        0 => "",
        1 => ", 1 session heard from",
        _ => $", {sessions} sessions heard from",
    };
}
