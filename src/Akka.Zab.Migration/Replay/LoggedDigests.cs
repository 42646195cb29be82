namespace Akka.Zab.Migration;

/// <summary>
/// Compares the digests of successive records with those of a tree. ZooKeeper tracks pending changes of the root under
/// two names, so it logs a wrong digest if one is in flight together with a change of the root's children. The
/// following records are wrong by the same amount, until no write is in flight.
/// </summary>
internal readonly record struct LoggedDigests
{
    /// <summary>ZooKeeper's default limit of requests in flight.</summary>
    private const int MaxInFlight = 1000;

    /// <summary>True if the last digest matched or is explained; null if no record had one.</summary>
    public bool? Agrees { get; init; }

    private long? RootSetAt { get; init; }

    private TreeDigest? Error { get; init; }

    /// <param name="record">The next record.</param>
    /// <param name="tree">The digest of the tree after it.</param>
    public LoggedDigests After(LogRecord record, TreeDigest tree)
    {
        var setsRoot = record.Changes.Any(
            static change => change is LoggedChange.SetData { Path: [] } or LoggedChange.SetAcl { Path: [] });
        var next = setsRoot ? this with { RootSetAt = record.Zxid } : this;
        if (record.Digest is not { } expected)
            return next;
        if (tree.Matches(expected))
            return next with { Agrees = true };
        var error = new TreeDigest(expected - tree.Utf8, expected - tree.Ascii);
        // At the start of an epoch nothing else is in flight, and the end of the previous one may be missing.
        var isCaused = record.Zxid - next.RootSetAt <= MaxInFlight && Tree.Zxid.Counter(record.Zxid) > 1
            && (setsRoot || record.Changes.Any(ChangesChildOfRoot));
        return Agrees == true && (isCaused || error.Utf8 == Error?.Utf8 || error.Ascii == Error?.Ascii)
            ? next with { Error = error }
            : next with { Agrees = false };
    }

    private static bool ChangesChildOfRoot(LoggedChange change) => change switch
    {
        LoggedChange.Create create => IsChildOfRoot(create.Path),
        LoggedChange.Delete delete => IsChildOfRoot(delete.Path),
        LoggedChange.CloseSession close => Array.Exists(close.Ephemerals, IsChildOfRoot),
        LoggedChange.OpenSession or LoggedChange.SetData or LoggedChange.SetAcl => false,
    };

    private static bool IsChildOfRoot(byte[] path) => path.AsSpan().LastIndexOf((byte)'/') == 0;
}
