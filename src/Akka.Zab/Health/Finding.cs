namespace Akka.Zab.Health;

/// <summary>The causes that a diagnosis tells apart. <c>zab status</c> prints these names in JSON.</summary>
internal enum FindingKind
{
    NotRunning,
    Silent,
    UnknownHost,
    Isolated,
    BrokenLink,
    WrongSecret,
    TlsFailure,
    DiskFull,
    JournalStalled,
    JournalSlow,
    DatabaseUnreachable,
    StalledElection,
    NotMember,
    CatchingUp,

    /// <summary>The other servers reach a server, but <c>zab status</c> does not.</summary>
    ClientPortUnreachable,
    TreeFull,
    DigestMismatch,

    /// <summary>A warning about backups, certificates, repairs or a server's limits.</summary>
    Upkeep,

    /// <summary>Something is wrong, and the states do not say why.</summary>
    Unexplained,
}

/// <summary>A condition that needs attention.</summary>
/// <param name="Kind">Its cause.</param>
/// <param name="Servers">The servers to look at.</param>
/// <param name="What">What is wrong, without a final period.</param>
/// <param name="Next">What to do, in sentences.</param>
/// <param name="Title">The title of the servers' warning that it reports; null for other findings.</param>
internal sealed record Finding(FindingKind Kind, int[] Servers, string What, string Next, string? Title = null)
{
    /// <summary>False if it has no bearing on elections. The source of such a finding logs it.</summary>
    public bool ConcernsQuorum =>
        Kind is not (FindingKind.Upkeep or FindingKind.TreeFull or FindingKind.DigestMismatch);

    public override string ToString() => $"{What}. {Next}";
}
