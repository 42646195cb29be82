using System.Globalization;

namespace Akka.Zab.Client.Restoring;

/// <summary>The lowest numbers with which a restored znode repeats none that its path has had.</summary>
internal readonly record struct Counters(int Version, int AclVersion, int Sequence)
{
    private const int Digits = 10;

    /// <summary>Returns the numbers that follow those of a deleted znode. An ACL that was never set keeps 0.</summary>
    public static Counters After(in Stat last) =>
        new(Next(last.Version), last.AclVersion == 0 ? 0 : Next(last.AclVersion), SequenceOf(last));

    /// <summary>The cversion counts creations and deletions, and the children are the difference of the two.</summary>
    public static int SequenceOf(in Stat stat) => (int)(unchecked((uint)(stat.ChildrenVersion + stat.ChildCount)) / 2);

    /// <summary>The number in a sequential name, or -1. Without a leading zero, it is more likely a time.</summary>
    public static int NumberIn(string path) => path.AsSpan(Math.Max(0, path.Length - Digits)) is ['0', ..] digits
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;

    /// <summary>Adds the counters of the znodes that the history has seen deleted in a subtree.</summary>
    /// <param name="client">A client of servers that have extended writes.</param>
    /// <param name="query">A query of the kind <see cref="HistoryQueryKind.Deleted"/>.</param>
    /// <param name="isWanted">Chooses the paths.</param>
    /// <param name="found">Receives the counters by path.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <param name="onDeleted">Receives each wanted znode in its last state, oldest first.</param>
    /// <returns>The first wanted znode whose counters its ACL hides; null for none.</returns>
    public static async Task<string?> ReadAsync(
        ZabClient client, HistoryQuery query, Func<string, bool> isWanted, Dictionary<string, Counters> found,
        CancellationToken cancellationToken, Action<PastZnode>? onDeleted = null)
    {
        var deleted = HistoryStream.ReadAsync(client, query, cancellationToken).Only<PastZnode>();
        string? hidden = null;
        await foreach (var znode in deleted.ConfigureAwait(false))
        {
            if (!isWanted(znode.Path)) continue;
            onDeleted?.Invoke(znode);
            if (znode.IsHidden) hidden ??= znode.Path;
            found[znode.Path] = found.GetValueOrDefault(znode.Path).Max(After(znode.Stat));
        }
        return hidden;
    }

    public Counters Max(Counters other) => new(
        Math.Max(Version, other.Version), Math.Max(AclVersion, other.AclVersion), Math.Max(Sequence, other.Sequence));

    // After an overflow, the lowest versions are those that were used longest ago.
    private static int Next(int version) => Math.Max(0, unchecked(version + 1));
}
