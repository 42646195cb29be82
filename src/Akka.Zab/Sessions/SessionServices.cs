using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Metrics;
using Akka.Zab.Queries;

namespace Akka.Zab.Sessions;

/// <summary>The clock, budgets and logs that all sessions of a server share.</summary>
internal sealed record SessionServices
{
    public required TimeProvider Time { get; init; }
    public required MemberMetrics Metrics { get; init; }
    public required OutputBudget Outputs { get; init; }
    public required ClientDirectory Clients { get; init; }
    public required HistoryQueries Queries { get; init; }
    public required Func<Tree.Identities, Reply> ListAkkaMembers { get; init; }
    public required Func<Reply> ListSeedNodes { get; init; }
    public required Func<SlowWrites> CreateSlowWrites { get; init; }

    /// <summary>Fills in unpredictable bytes for secrets and connection numbers.</summary>
    public required Action<byte[]> FillRandom { get; init; }

    /// <summary>Bounds the writes in flight of all Akka clients.</summary>
    public required InFlightBudget AkkaWrites { get; init; }

    /// <summary>Bounds the setWatches in flight of all Akka clients in other processes.</summary>
    public required InFlightBudget AkkaRestores { get; init; }

    /// <summary>Null if <c>akka.zab.log.audit</c> is off.</summary>
    public required AuditLog? Audit { get; init; }

    /// <summary>Limits the lines about refused SASL logins across sessions, because clients retry.</summary>
    public LimitedLog SaslRefusals { get; } = new(NoLogger.Instance, TimeProvider.System);

    public RefusalLog Refusals { get; } = new();
    public LargeWriteWarning LargeWrites { get; } = new();
    public BackupLimit Backups { get; } = new();

    /// <inheritdoc cref="ClientRecord.NowMs"/>
    public long MonotonicMs => ClientRecord.NowMs(Time);
}

/// <summary>The peer takes a session's writes. The replica takes its reads, and releases every result.</summary>
internal sealed record SessionNeighbours(IActorRef Peer, IActorRef Replica);
