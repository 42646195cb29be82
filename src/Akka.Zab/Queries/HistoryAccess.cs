using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>What a caller may see of one change.</summary>
internal enum ChangeVisibility
{
    Hidden,
    WithoutAuthor,
    Full,
}

/// <summary>
/// The ACL rules of history, as pure functions. A permission counts only if the caller had it then and has it now. READ shows a
/// znode and the names of its children; ADMIN also shows digest hashes, and the addresses and identities of other clients.
/// </summary>
/// <param name="Who">The caller's identities.</param>
/// <param name="SessionId">The caller's session.</param>
/// <param name="DenyOpen">As in <see cref="TreeRules.DenyOpen"/>.</param>
internal sealed record HistoryAccess(Identities Who, long SessionId, bool DenyOpen)
{
    /// <summary>The permissions that matter for history.</summary>
    public const Permissions Full = Permissions.Read | Permissions.Admin;

    /// <summary>Returns which of <see cref="Full"/> an ACL grants. Null is the open ACL.</summary>
    public Permissions Granted(IReadOnlyList<Acl>? acl)
    {
        // Transactions spell out the open ACL, but the tree stores null, which is what deny-open looks for.
        if (AclRules.IsOpen(acl)) acl = null;
        return (AclRules.Permits(acl, Permissions.Read, Who, DenyOpen) ? Permissions.Read : Permissions.None)
            | (AclRules.Permits(acl, Permissions.Admin, Who, DenyOpen) ? Permissions.Admin : Permissions.None);
    }

    /// <summary>Returns the permissions on a path in the current tree: those of its znode, or of its nearest existing ancestor.</summary>
    public Permissions Now(ZnodeTree now, string path)
    {
        if (now.TryGet(path, out var znode)) return Granted(znode.Acl);
        var nearest = now.State.Root;
        foreach (var ancestor in Ancestors(path, PathRules.Root))
        {
            if (!now.TryGet(ancestor, out znode)) break;
            nearest = znode;
        }
        return Granted(nearest.Acl);
    }

    /// <summary>Decides what the caller sees of a change.</summary>
    /// <param name="change">The change.</param>
    /// <param name="top">The path that the caller named; the change is at or below it.</param>
    /// <param name="permissions">Returns what the caller had on a path at the time of the change, and still has.</param>
    public ChangeVisibility Decide(HistoryChange change, string top, Func<string, Permissions> permissions)
    {
        if (Who.IsSuper) return ChangeVisibility.Full;
        var granted = Permissions.None;
        // A name is learnt by listing each level from the named path down.
        foreach (var ancestor in Ancestors(change.Path, top))
        {
            granted = permissions(ancestor);
            if (!granted.HasFlag(Permissions.Read)) return ChangeVisibility.Hidden;
        }
        // A creation or deletion changes the parent's list of children. Any other change shows only in the znode itself.
        if (change.Operation != HistoryOperation.Create && !change.IsDeletion) granted = permissions(change.Path);
        else if (change.Path == top && (granted = permissions(ZnodePath.Parent(top))) != Full)
            granted |= permissions(top);

        if (!granted.HasFlag(Permissions.Read)) return ChangeVisibility.Hidden;
        return granted == Full || change.SessionId == SessionId ? ChangeVisibility.Full : ChangeVisibility.WithoutAuthor;
    }

    /// <summary>Describes a past znode as far as the permissions allow.</summary>
    public static PastZnode Show(string path, in Znode znode, HistoryPosition at, Permissions granted)
    {
        if (!granted.HasFlag(Permissions.Read)) return new PastZnode(path, at) { IsHidden = true };
        var acl = znode.Acl ?? Acl.Open;
        var isRedacted = granted != Full && acl.Any(static entry => entry.Scheme == Identities.Digest);
        var lifetime = znode.Head.Unpack().Lifetime;
        return new PastZnode(path, at)
        {
            Data = znode.Data,
            Stat = znode.Stat,
            Acl = isRedacted ? AclRules.Masked(acl) : acl,
            IsAclRedacted = isRedacted,
            Mode = znode.Head.IsEphemeral ? CreateMode.Ephemeral
                : lifetime == HeadStat.Container ? CreateMode.Container
                : lifetime > 0 ? CreateMode.PersistentWithTtl
                : CreateMode.Persistent,
            TimeToLive = lifetime > 0 ? TimeSpan.FromMilliseconds(lifetime) : null,
        };
    }

    /// <summary>Returns the ancestors of a path from <paramref name="top"/> down to its parent; none for top itself.</summary>
    private static IEnumerable<string> Ancestors(string path, string top)
    {
        if (path.Length == top.Length) yield break;
        yield return top;
        for (var slash = top.Length; (slash = path.IndexOf('/', slash + 1)) > 0;) yield return path[..slash];
    }
}
