namespace Akka.Zab.Protocol;

/// <summary>The timers of the roles.</summary>
internal enum PeerTimer
{
    /// <summary>Looking: resend the vote.</summary>
    Repeat,

    /// <summary>Looking: the wait for a better vote is over.</summary>
    Finalize,

    /// <summary>Looking: the round has taken too long.</summary>
    Round,

    /// <summary>Looking: start to serve read-only clients.</summary>
    ReadOnly,

    /// <summary>Before looking: no ensemble has contacted this single server.</summary>
    Bootstrap,

    /// <summary>Following: the leader has not answered yet.</summary>
    JoinAgain,

    /// <summary>Leading and following, twice a tick: pings and timeouts.</summary>
    Tick,

    /// <summary>Leading and following, four times in <c>failover-after</c>: heartbeats and suspicion.</summary>
    Heartbeat,

    /// <summary>Leading: delete the container and TTL znodes that are due.</summary>
    Reap,

    /// <summary>Leading: the last round of <see cref="Reap"/> may have left some.</summary>
    ReapMore,

    /// <summary>Leading: the server is about to stop, and no follower has caught up in time.</summary>
    TransferTimeout,

    /// <summary>Looking: the pause after a refused join is over.</summary>
    Refused,

    /// <summary>Leading: a session's exact deadline has come.</summary>
    Expiry,
}
