using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Builds an ACL without duplicates. A client may send tens of thousands of entries, and comparing them pairwise would
/// stall the leader.
/// </summary>
internal sealed class AclEntries
{
    /// <summary>More entries would not fit in a transaction, so they are rejected before they use memory.</summary>
    internal const int Max = 1_000_000;

    private const int Few = 16;

    private readonly List<Acl> all = [];
    private HashSet<Acl>? known;

    public List<Acl> All => all;

    /// <summary>Adds an entry unless it is a duplicate. False if there are too many.</summary>
    public bool TryAdd(Acl entry)
    {
        if (known is null ? all.Contains(entry) : !known.Add(entry))
            return true;
        if (all.Count == Max)
            return false;
        all.Add(entry);
        if (known is null && all.Count > Few)
            known = [.. all];
        return true;
    }
}
