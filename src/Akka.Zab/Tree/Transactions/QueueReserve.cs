using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The room beyond each hard quota for the znodes with which consumers take a queue's items, without which a full queue
/// could never be drained. It is half that of <see cref="EvictionReserve"/>, so that evictions keep room.
/// </summary>
internal static class QueueReserve
{
    private const int MaxDataBytes = 1024;

    /// <summary>The usage by which each hard quota may be exceeded.</summary>
    public static QuotaUsage BeyondQuota => new(500, 128 << 10);

    /// <summary>True for a queue's empty folders of claims and takers, and for small ephemerals in them.</summary>
    public static bool Admits(TreeEdit head, string path, Create create)
    {
        var isEphemeral = create.Mode.IsEphemeral();
        var folder = isEphemeral ? PathRules.ParentOf(path) : path.AsSpan();
        var slash = folder.LastIndexOf('/');
        return folder[(slash + 1)..] is "claims" or "takers"
            && (create.Data?.Length ?? 0) <= (isEphemeral ? MaxDataBytes : 0)
            && head.TryFind(string.Concat(folder[..slash], "/items"), out _);
    }
}
