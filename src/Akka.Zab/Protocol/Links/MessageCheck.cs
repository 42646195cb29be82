using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Validates the messages of other servers, so that no impossible epoch, round, zxid or server id reaches this server's state or
/// journal.
/// </summary>
internal static class MessageCheck
{
    /// <summary>
    /// How far epochs and rounds of others may be ahead of this server's. With an election every two seconds this is a
    /// year. The tolerance is also limited to a fraction of the remaining epochs, so that a sender cannot exhaust them.
    /// </summary>
    public const int MaxAhead = 1 << 24;

    private const int RemainingEpochsDivisor = 128;

    // About a century, so that arithmetic on a time cannot overflow.
    private const long LongestTimeMs = 1L << 42;

    /// <summary>How far another server's epoch may be above a known one.</summary>
    public static int Tolerance(int known) => Math.Min(MaxAhead, (int.MaxValue - known) / RemainingEpochsDivisor);

    /// <summary>Why the message is invalid; null if it is valid.</summary>
    /// <param name="message">The message.</param>
    /// <param name="self">This server's id.</param>
    /// <param name="epoch">The highest epoch that this server has seen, or that of the <see cref="EpochClock"/> if higher.</param>
    /// <param name="round">This server's election round.</param>
    public static string? WhyNot(IServerMessage message, int self, int epoch, long round) => message switch
    {
        Propose m => OnBatch(m.FirstZxid, m.LastZxid, m.Bytes) ?? OnZxid(m.Committed),
        Ack m => OnZxid(m.Zxid),
        Held m => OnZxid(m.Zxid),
        PeerAck m => OnServer(m.Server, self) ?? OnZxid(m.Zxid),
        Commit m => OnZxid(m.Zxid),
        Inform m => OnBatch(m.FirstZxid, m.LastZxid, m.Bytes),
        SyncBatch m => OnBatch(m.FirstZxid, m.LastZxid, m.Bytes),
        Notification m => OnServer(m.Sender, self) ?? OnVote(m.Vote, epoch) ?? OnZxid(m.Version) ?? OnZxid(m.Settled)
            ?? OnEpoch(Zxid.Epoch(m.Version), epoch)
            ?? (Enum.IsDefined(m.State) ? null : $"there is no state {m.State}")
            ?? OnEligibility(m.Eligibility, m.EnsembleId)
            ?? (m.Round >= 0 && m.Round <= round + MaxAhead ? null : $"round {m.Round}, where this server is in round {round}"),
        FollowerInfo m => OnServer(m.Server, self) ?? OnEpoch(m.AcceptedEpoch, epoch)
            ?? (Enum.IsDefined(m.Role) ? null : $"there is no role {m.Role}") ?? OnEligibility(m.Vote, m.EnsembleId)
            ?? OnTime(m.JournalLatencyMs),
        LeaderInfo m => m.Epoch == 0 ? "epoch 0 has no leader" : OnEpoch(m.Epoch, epoch) ?? OnEnsemble(m.BootstrapId),
        LinkBroken m => m.Successor is >= 0 and <= ServerSet.Greatest ? null : $"there is no server {m.Successor}",
        AckEpoch m => OnEpoch(m.CurrentEpoch, epoch) ?? OnZxid(m.LastZxid) ?? OnZxid(m.SnapshotHeld)
            ?? OnEpoch(Zxid.Epoch(m.LastZxid), epoch)
            ?? (m.ChunksHeld >= 0 ? null : $"{m.ChunksHeld} chunks"),
        SyncDiff m => OnZxid(m.After),
        SyncTrunc m => OnZxid(m.To),
        SyncSnapshot m => OnZxid(m.Zxid) ?? OnBytes(m.Chunk),
        SyncBatchesTaken m => m.Bytes >= 0 ? null : $"{m.Bytes} bytes",
        NewLeader m => OnEpoch(m.Epoch, epoch) ?? OnZxid(m.LastZxid) ?? OnEpoch(m.RecordedSince, epoch),
        AckNewLeader m => OnZxid(m.LastZxid),
        UpToDate m => OnZxid(m.Committed) ?? OnZxid(m.SettledAt),
        PeerPong m => m.Touched is null || m.AgesMs is null ? "the sessions are missing"
            : Array.Exists(m.AgesMs, static age => age < 0) ? "a session's age is negative" : null,
        Heartbeat m => OnTime(m.SentAtMs) ?? OnTime(m.AfterMs) ?? OnTime(m.SuspectAfterMs) ?? OnTime(m.DeposeAfterMs),
        HeartbeatReply m => OnTime(m.JournalLatencyMs)
            ?? (m.SentAtMs == HeartbeatReply.Unasked ? null : OnTime(m.SentAtMs)),
        ForwardWrites m => OnBytes(m.Bytes),
        ForwardAnswers m => OnBytes(m.Bytes),
        _ => null,
    };

    /// <summary>Why a forwarded write is invalid; null if it is valid.</summary>
    public static string? WhyNot(in OriginWrite forwarded) => forwarded.Operation switch
    {
        OpenSession m => OnSession(forwarded, m.SessionId, m.TimeoutMs),
        ReattachSession m => OnSession(forwarded, m.SessionId, m.TimeoutMs),
        _ => null,
    };

    private static string? OnSession(in OriginWrite forwarded, long session, int timeoutMs) =>
        session != forwarded.SessionId ? $"session {forwarded.SessionId:x} sent a request of session {session:x}"
        : timeoutMs is < 1 or > ExpiryQueue.LongestTimeoutMs ? $"a session has a timeout of {timeoutMs} ms"
        : null;

    private static string? OnServer(int server, int self) =>
        server is < 1 or > ServerSet.Greatest ? $"there is no server {server}"
        : server == self ? $"another server uses this server's id, {self}"
        : null;

    private static string? OnVote(in Vote vote, int epoch) =>
        vote.Leader is < 0 or > ServerSet.Greatest ? $"there is no server {vote.Leader}"
        : vote == new Vote(vote.Leader, 0, Vote.OfNewServer) ? null
        : OnEpoch(vote.Epoch, epoch) ?? OnZxid(vote.Zxid)
            ?? (Zxid.Epoch(vote.Zxid) <= vote.Epoch ? null : "a log is ahead of its epoch");

    private static string? OnEligibility(VoteState vote, long ensembleId) =>
        Enum.IsDefined(vote) ? OnEnsemble(ensembleId) : $"there is no vote state {vote}";

    private static string? OnEnsemble(long id) => id >= 0 ? null : $"there is no ensemble {id}";

    private static string? OnEpoch(int epoch, int known) =>
        epoch >= 0 && epoch - (long)known <= Tolerance(known)
            ? null : $"epoch {epoch}, where this server's data and clock suggest at most {known}";

    private static string? OnZxid(long zxid) => zxid >= 0 ? null : $"there is no transaction {Zxid.Text(zxid)}";

    private static string? OnTime(long ms) => ms is >= 0 and <= LongestTimeMs ? null : $"a time of {ms} ms";

    private static string? OnBytes(byte[]? bytes) => bytes is not null ? null : "the bytes are missing";

    private static string? OnBatch(long first, long last, byte[]? bytes) =>
        first > 0 && first <= last && Zxid.Epoch(first) == Zxid.Epoch(last) && last - first < int.MaxValue ? OnBytes(bytes)
            : $"no batch goes from {Zxid.Text(first)} to {Zxid.Text(last)}";
}
