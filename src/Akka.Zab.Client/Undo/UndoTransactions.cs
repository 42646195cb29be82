using System.Text;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Client;

/// <summary>Turns the steps of an undo into transactions. A multi cannot set an ACL, so each ACL is a transaction of its own.</summary>
internal static class UndoTransactions
{
    /// <summary>An upper bound for the fixed-size fields of a request, and of an operation within a multi.</summary>
    private const int FixedBytes = 40;

    /// <param name="steps">The steps, parents first.</param>
    /// <param name="input">The client's identities and limits.</param>
    public static IReadOnlyList<WriteRequest> Of(IReadOnlyList<UndoStep> steps, UndoInput input)
    {
        var needs = PermissionsNeeded(steps);
        bool Suffices(PastZnode znode) => Grants(znode.Acl, input.Identities, needs.GetValueOrDefault(znode.Path));

        List<WriteRequest> first = [], last = [];
        var units = new List<WriteRequest[]>();
        foreach (var step in steps)
        {
            if (step is not { Restored: { } then, Current: var now }) continue;
            if (step.Actions.HasFlag(UndoActions.Create))
            {
                var isRestricted = !Suffices(then);
                var create = new Create(step.Path, then.Data, isRestricted ? Interim(then, input.Identities) : then.Acl, then.Mode)
                {
                    TimeToLiveMs = (long)(then.TimeToLive?.TotalMilliseconds ?? 0),
                };
                units.Add(now is null ? [create] : [new Delete(step.Path, now.Stat.Version), create]);
                if (isRestricted) last.Add(new SetAcl(step.Path, then.Acl, 0));
            }
            if (step.Actions.HasFlag(UndoActions.SetData)) units.Add([new SetData(step.Path, then.Data, now!.Stat.Version)]);
            if (step.Actions.HasFlag(UndoActions.SetAcl))
                (!Suffices(now!) && Suffices(then) ? first : last).Add(new SetAcl(step.Path, then.Acl, now!.Stat.AclVersion));
        }

        // Deletes follow the creates, or the ensemble could remove a container that is empty between two transactions.
        foreach (var step in steps.Where(static step => step.CounterAdvance > 0))
        {
            var placeholder = ZnodePath.Child(step.Path, SequenceCounters.Placeholder);
            units.AddRange(Enumerable.Repeat<WriteRequest[]>([new Create(placeholder, null, Acl.ReadOnly), new Delete(placeholder)], step.CounterAdvance));
        }
        units.AddRange(steps.Reverse().Where(static step => step.Actions == UndoActions.Delete)
            .Select(static step => new WriteRequest[] { new Delete(step.Path, step.Current!.Stat.Version) }));
        return [.. first, .. Pack(units, input), .. last];
    }

    /// <summary>By path, the permissions that the creates, sets and deletes need.</summary>
    private static Dictionary<string, Permissions> PermissionsNeeded(IReadOnlyList<UndoStep> steps)
    {
        var needs = new Dictionary<string, Permissions>();
        foreach (var (path, actions, _, _) in steps)
        {
            if (actions.HasFlag(UndoActions.Create)) Need(ZnodePath.Parent(path), Permissions.Create);
            if (actions.HasFlag(UndoActions.Delete)) Need(ZnodePath.Parent(path), Permissions.Delete);
            if (actions.HasFlag(UndoActions.SetData)) Need(path, Permissions.Write);
            if (actions.HasFlag(UndoActions.AdvanceCounter)) Need(path, Permissions.Create | Permissions.Delete);
        }
        return needs;

        void Need(string path, Permissions permissions) => needs[path] = needs.GetValueOrDefault(path) | permissions;
    }

    /// <summary>
    /// True if the ACL names the client with these permissions. Address ranges are not evaluated: that costs an interim ACL at
    /// worst. A client does not know its password hash, so a digest entry is matched by its user name.
    /// </summary>
    private static bool Grants(IReadOnlyList<Acl> acl, IReadOnlyList<Identity> identities, Permissions needed) =>
        identities.Any(static identity => identity.Scheme == "super")
        || acl.Where(entry => entry.Scheme == "world" || identities.Any(identity => identity.Scheme == entry.Scheme
                && identity.Id == (entry.Scheme == "digest" ? entry.Id.Split(':')[0] : entry.Id)))
            .Aggregate(Permissions.None, static (all, entry) => all | entry.Permissions).HasFlag(needed);

    // Unlike an import, an undo also deletes the placeholders of a sequence counter.
    private static Acl[] Interim(PastZnode znode, IReadOnlyList<Identity> identities) =>
    [
        .. znode.Acl,
        .. ImportAcls.InterimEntries(identities, znode.Path).Select(static entry =>
            entry.Permissions == Permissions.None ? entry : entry with { Permissions = entry.Permissions | Permissions.Delete }),
    ];

    /// <summary>Fills multis up to the request limit, and keeps the operations of a unit together.</summary>
    private static IEnumerable<WriteRequest> Pack(List<WriteRequest[]> units, UndoInput input)
    {
        var chrootBytes = Encoding.UTF8.GetByteCount(input.Chroot ?? "");
        var operations = new List<WriteRequest>();
        long bytes = FixedBytes;
        foreach (var unit in units)
        {
            var size = unit.Sum(operation => chrootBytes + SizeOf(operation));
            if (operations.Count > 0 && bytes + size > input.Options.MaxRequestBytes)
            {
                yield return Transaction();
                (operations, bytes) = ([], FixedBytes);
            }
            operations.AddRange(unit);
            bytes += size;
        }
        if (operations.Count > 0) yield return Transaction();

        // The largest znodes fit into a request, but not into a multi.
        WriteRequest Transaction() => operations is [var only] ? only : new Multi(operations);
    }

    private static long SizeOf(WriteRequest operation) => FixedBytes + Encoding.UTF8.GetByteCount(RequestValidation.PathOf(operation)!) + operation switch
    {
        Create create => (create.Data?.Length ?? 0) + create.Acl.Sum(static entry => 12L + entry.Scheme.Length + Encoding.UTF8.GetByteCount(entry.Id)),
        SetData set => set.Data?.Length ?? 0,
        _ => 0,
    };
}
