using System.Collections.Immutable;
using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>The result of one server's probes of another. Later failures are the more specific ones.</summary>
internal enum Contact
{
    /// <summary>The server is not probed.</summary>
    None,

    /// <summary>The answer is late, but has not timed out.</summary>
    Pending,
    Answers,
    Silent,
    UnknownHost,
    Refused,
    TlsFails,
    SecretDiffers,
}

/// <summary>What a server does about the leader.</summary>
internal enum ServerPhase
{
    Looking,
    Loading,
    CatchingUp,
    Serving,
}

/// <summary>What keeps a server from writing its journal.</summary>
internal enum StorageFault
{
    None,
    Slow,
    Stalled,
    DiskFull,
    DatabaseUnreachable,
}

/// <summary>
/// What a server knows of itself, as the input of a <see cref="Diagnosis"/>. Anybody who may use the word <c>conf</c>
/// can read it, so it has no paths, identities or error messages.
/// </summary>
/// <param name="Id">The server id.</param>
/// <param name="Ensemble">The members, as this server knows them.</param>
internal sealed record ServerState(int Id, Ensemble Ensemble)
{
    public ServerPhase Phase { get; init; }

    /// <summary>The leader that it serves under, or catches up with; otherwise 0.</summary>
    public int Leader { get; init; }

    public int Epoch { get; init; }

    public VoteState Vote { get; init; }

    public TimeSpan LeaderlessFor { get; init; }

    /// <summary>On the leader: the servers that follow it, or catch up.</summary>
    public ServerSet Learners { get; init; }

    /// <summary>On the leader: those of them that do not have its data yet.</summary>
    public ServerSet Copying { get; init; }

    /// <summary>Its leader or its learners, if their trees differed from its own in the last comparison.</summary>
    public ServerSet Diverged { get; init; }

    /// <summary>On the leader: how much of its memory limit the tree takes, in percent.</summary>
    public int TreePercent { get; init; }

    /// <summary>On the leader: true if a write did not fit into the tree, and would not fit now.</summary>
    public bool TreeRefuses { get; init; }

    public ImmutableDictionary<int, Contact> Contacts { get; init; } = ImmutableDictionary<int, Contact>.Empty;

    public StorageFault Storage { get; init; }

    /// <summary>For how long the journal has been stalled, or how long its slow writes take.</summary>
    public TimeSpan StorageDelay { get; init; }

    public bool HasDatabase { get; init; }

    /// <summary>The titles of its warnings about backups, certificates, repairs and limits.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The length of its process's last pause.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>The time since that pause; null if there was none.</summary>
    public TimeSpan? PausedAgo { get; init; }

    /// <summary>The time since it caught up after a start without its data; null if it had its data.</summary>
    public TimeSpan? ReadmittedAgo { get; init; }

    public bool Serves => Phase == ServerPhase.Serving;

    /// <summary>True if it can acknowledge no write. A full disk may still have room in the journal's file.</summary>
    public bool IsBlocked => Storage == StorageFault.DatabaseUnreachable
        || (Storage is StorageFault.Stalled or StorageFault.DiskFull && StorageDelay > TimeSpan.Zero);

    /// <summary>True if it is blocked, or can be with any write.</summary>
    public bool IsUnreliable => IsBlocked || Storage == StorageFault.DiskFull;

    public Contact ContactWith(int server) => Contacts.GetValueOrDefault(server);
}
