using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>How far a learner has come in joining its leader.</summary>
internal enum JoinPhase
{
    /// <summary>FOLLOWERINFO is sent.</summary>
    Joining,

    /// <summary>The leader's epoch is being written to the journal.</summary>
    Promising,

    /// <summary>ACKEPOCH is sent, and the leader's history arrives.</summary>
    CatchingUp,

    /// <summary>That history and the epoch are being written to the journal; proposals arrive already.</summary>
    Establishing,

    /// <summary>NEWLEADER is acknowledged.</summary>
    Established,

    /// <summary>UPTODATE has arrived, and clients are served.</summary>
    Serving,
}

/// <summary>A learner's side of ZAB's discovery and synchronisation phases: it accepts the leader's epoch, then its history.</summary>
internal sealed class LeaderJoin(Peer peer, LeaderLink link, AfterDurable afterDurable) : PeerComponent(peer)
{
    private TimeSpan lastProgress = peer.Awake;
    private IncomingSync? sync;
    private long unreportedBytes;
    private long bootstrapId;

    public JoinPhase Phase { get; private set; }

    /// <summary>The leader's epoch; 0 before LEADERINFO.</summary>
    public int Epoch { get; private set; }

    /// <summary>The protocol version of the link; 0 before LEADERINFO.</summary>
    public int Version { get; private set; }

    /// <summary>True if the leader sends heartbeats. Until LEADERINFO, its vote says so.</summary>
    public bool HasFailover { get; private set; } = !peer.WithoutFailover.Contains(link.Leader);

    /// <summary>True if joining has made no progress for <c>init-limit</c>.</summary>
    public bool IsStuck => Phase < JoinPhase.Serving && Peer.Awake - lastProgress > Settings.Tick * Settings.InitLimit;

    /// <summary>Sends FOLLOWERINFO on a new link.</summary>
    public void Start()
    {
        link.Open();
        Peer.Tell(link.Leader, new FollowerInfo(
            link.Id, link.Next(), ProtocolVersion.Current, Self,
            Membership.Voters.Contains(Self) ? MemberRole.Participant : MemberRole.Observer, History.AcceptedEpoch)
        {
            Frame = Context.Frame,
            Vote = History.Vote,
            EnsembleId = History.EnsembleId,
            CommitsEarly = Settings.CommitsEarly,
            HasFailover = Settings.Failover is not null,
            JournalLatencyMs = Settings.Failover is null ? 0 : (long)History.Health.Latency.TotalMilliseconds,
        });
    }

    public void OnLeaderInfo(LeaderInfo info)
    {
        lastProgress = link.Heard;
        Version = ProtocolVersion.InCommon(info.OldestVersion, info.Version);
        if (Version == 0)
        {
            Peer.Look(ProtocolVersion.Difference(link.Leader, info.OldestVersion, info.Version));
            return;
        }

        if (info.Epoch < History.AcceptedEpoch)
        {
            Peer.Look($"server {link.Leader} leads epoch {info.Epoch}, epoch {History.AcceptedEpoch} was accepted already");
            return;
        }

        link.Connect(Peer.From, info.Frame);
        Epoch = info.Epoch;
        bootstrapId = info.BootstrapId;
        HasFailover = info.HasFailover;
        Phase = JoinPhase.Promising;
        if (Epoch > History.AcceptedEpoch)
        {
            Peer.PromisedTo = link.Leader;
            History.Accept(Epoch);
        }

        afterDurable.Run(History.Issued, () =>
        {
            // The committed tree is fetched first, because whatever the leader sends is checked against it.
            if (History.Committed == 0)
                SendAckEpoch(ZnodeTree.Empty);
            else
                Peer.AskTree(SendAckEpoch);
        });
    }

    public void OnDiff(SyncDiff diff) => sync!.Diff(diff.After, diff.Checksum);

    public void OnTrunc(SyncTrunc trunc) => sync!.Trunc(trunc.To, trunc.Checksum);

    public void OnChunk(SyncSnapshot snapshot)
    {
        lastProgress = link.Heard;
        sync!.Chunk(snapshot.Chunk, snapshot.Last);
        link.Send(new SyncSnapshotTaken(link.Id, link.Next()));
    }

    /// <summary>Takes a batch of history, and reports the bytes received at intervals, for the leader's flow control.</summary>
    public void OnBatch(TxnBatch batch)
    {
        lastProgress = link.Heard;
        sync!.Batch(batch);
        unreportedBytes += batch.Bytes.Length;
        if (unreportedBytes < SyncBatchesTaken.AfterBytes)
            return;
        link.Send(new SyncBatchesTaken(link.Id, link.Next(), unreportedBytes));
        unreportedBytes = 0;
    }

    /// <summary>Makes the history and the epoch durable together, and only then acknowledges NEWLEADER.</summary>
    public void OnNewLeader(NewLeader newLeader)
    {
        ReportLimits();
        Claim.Holds(newLeader.Epoch == Epoch, "a leader keeps its epoch", newLeader.Epoch, Epoch);
        Claim.Holds(Zxid.Epoch(newLeader.LastZxid) <= Epoch, "history is not ahead of its epoch", newLeader.LastZxid, Epoch);
        Phase = JoinPhase.Establishing;
        lastProgress = link.Heard;
        if (bootstrapId != 0)
            History.Bootstrap(bootstrapId);
        var command = History.Establish(Epoch, sync!, newLeader.LastZxid);
        Peer.Periods.Enter(Epoch, newLeader.RecordedSince);
        sync = null;
        Peer.PartialSnapshot.Clear();
        afterDurable.Run(command, () =>
        {
            Phase = JoinPhase.Established;
            link.Send(new AckNewLeader(link.Id, link.Next(), newLeader.LastZxid));
        });
    }

    public void Complete() => Phase = JoinPhase.Serving;

    private void SendAckEpoch(ZnodeTree committed)
    {
        Phase = JoinPhase.CatchingUp;
        var partial = Peer.PartialSnapshot;
        sync = new IncomingSync(History.Log, committed, partial, link.Leader) { IsRestored = History.AwaitsRecovery };
        link.Send(new AckEpoch(
            link.Id, link.Next(), History.CurrentEpoch, History.LastZxid, Peer.PromisedTo == link.Leader, partial.Zxid, partial.Count)
        { Checksums = History.Checksums });
    }

    private void ReportLimits()
    {
        if (Version < ProtocolVersion.WithDigests || !Settings.ReportsLimits)
            return;
        var behind = Math.Max(Settings.MaxBehind, Settings.HistoryInMemory);
        link.Send(new MemoryLimits(link.Id, link.Next(), Settings.Rules.MaxBytes, behind));
    }
}
