using System.Buffers;
using System.Globalization;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A lock node: an ephemeral sequential znode in a wait queue. Ours are named <c>KIND-ID-TAG</c> and the sequence number;
/// see <see cref="NodeTags"/>.
/// </summary>
/// <param name="Name">The name of the znode.</param>
/// <param name="Kind">What it waits for; one of <see cref="LockRules"/>' kinds, or a party of a barrier.</param>
/// <param name="Sequence">The sequence number.</param>
internal sealed record WaitNode(string Name, string Kind, int Sequence)
{
    private const int IdLength = 32, SequenceLength = 10;

    private static readonly SearchValues<char> Hex = SearchValues.Create("0123456789abcdef");

    /// <summary>Orders by sequence number. The counter may have overflowed between two nodes, so their difference decides.</summary>
    public static IComparer<WaitNode> BySequence { get; } = Comparer<WaitNode>.Create(static (a, b) =>
        a.Sequence == b.Sequence ? string.CompareOrdinal(a.Name, b.Name) : unchecked(a.Sequence - b.Sequence));

    /// <summary>The unique id in the name of one of our nodes.</summary>
    public string Id => Name.Substring(Kind.Length + 1, IdLength);

    /// <summary>The part of the name between the id and the sequence number; empty for another client's node.</summary>
    public ReadOnlySpan<char> Tag => KindLength(Stem) is > 0 and var length ? Stem[(length + IdLength + 2)..] : [];

    /// <summary>True for a reader of Curator or kazoo.</summary>
    public bool IsForeignReader => Kind == LockRules.Shared && Stem.EndsWith("__");

    /// <summary>True for a node of a Curator recipe that orders our nodes by their sort key.</summary>
    public bool ReadsSortKeys => Stem.EndsWith(NodeTags.Writer) || Stem.EndsWith(NodeTags.Reader) || Stem.EndsWith(NodeTags.Latch);

    private ReadOnlySpan<char> Stem => Name.AsSpan(0, Math.Max(0, Name.Length - SequenceLength - (Sequence <= -1_000_000_000 ? 1 : 0)));

    /// <summary>Parses the name of a lock node of ours, Curator's, kazoo's or ZooKeeper's own recipe; null for any other child.</summary>
    public static WaitNode? Parse(string name)
    {
        if (Split(name, out var sequence) is not { IsEmpty: false } stem) return null;
        var kind = stem[..KindLength(stem)] switch
        {
            LockRules.Exclusive => LockRules.Exclusive,
            LockRules.Shared => LockRules.Shared,
            LockRules.Upgradeable => LockRules.Upgradeable,
            LockRules.Upgrading => LockRules.Upgrading,
            _ => ForeignKind(stem),
        };
        return kind is null ? null : new WaitNode(name, kind, sequence);
    }

    /// <summary>
    /// Parses the name of a node of ours, of any kind, in a queue that other clients do not share; null for any other
    /// child.
    /// </summary>
    public static WaitNode? ParseOwn(string name) =>
        KindLength(Split(name, out var sequence)) is > 0 and var length ? new WaitNode(name, name[..length], sequence) : null;

    /// <summary>Parses the name of a lease of Curator's semaphore, or of our mirror of a permit; null for any other child.</summary>
    public static WaitNode? ParseLease(string name)
    {
        var stem = Split(name, out var sequence);
        return stem is "lease-" || stem.EndsWith("-lease-") ? new WaitNode(name, LockRules.Shared, sequence) : ParseOwn(name);
    }

    private static string? ForeignKind(ReadOnlySpan<char> stem)
    {
        if (stem.EndsWith(NodeTags.Reader) || stem.EndsWith("__rlock__")) return LockRules.Shared;
        var isExclusive = stem.EndsWith(NodeTags.Writer) || stem.EndsWith("__lock__")
            || stem is "lock-" or NodeTags.Latch || stem.EndsWith("-lock-") || stem.EndsWith("-latch-")
            || (stem is ['x', '-', .. var session, '-'] && long.TryParse(session, CultureInfo.InvariantCulture, out _));
        return isExclusive ? LockRules.Exclusive : null;
    }

    /// <summary>The length of KIND if the name starts with <c>KIND-ID-</c>; otherwise 0.</summary>
    private static int KindLength(ReadOnlySpan<char> stem)
    {
        var dash = stem.IndexOf('-');
        var end = dash + 1 + IdLength;
        return dash > 0 && end < stem.Length && stem[end] == '-' && !stem[(dash + 1)..end].ContainsAnyExcept(Hex) ? dash : 0;
    }

    /// <summary>Returns the name without its sequence number; empty if it has none.</summary>
    private static ReadOnlySpan<char> Split(ReadOnlySpan<char> name, out int sequence)
    {
        sequence = 0;
        var start = name.Length - SequenceLength;
        if (start < 1) return [];
        // After an overflow the number has a sign, in addition to its ten digits or as one of them.
        if (name[..start].EndsWith("--") || name[..start].EndsWith("_-")) start--;
        return name[start] != '+' && int.TryParse(name[start..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out sequence)
            ? name[..start]
            : [];
    }
}
