namespace Akka.Zab.Client.Restoring;

/// <summary>
/// The operations of one <see cref="ZnodeWrite"/>. At no point between two transactions can a client read a value that
/// the ACL belonging to that value hides from it.
/// </summary>
internal sealed class ZnodeOperations
{
    // Servers store a repeated entry once, but acl.inherit replaces only the single entry. Unlike a following SetAcl,
    // this needs no ADMIN permission and keeps the ACL's version.
    private static readonly Acl[] ExplicitlyOpen = [.. Acl.Open, .. Acl.Open];

    private readonly ZnodeWrite _write;
    private readonly Destination _to;
    private readonly string _path;
    private int _aclVersion;

    private ZnodeOperations(ZnodeWrite write, Destination to, bool isAtomic)
    {
        (_write, _to, _path, IsAtomic) = (write, to, write.Path, isAtomic);
        _aclVersion = write.Current?.Stat.AclVersion ?? 0;
        if (write.Has(UndoActions.Delete))
            Content.AddRange([.. Guard(), new Delete(_path, write.Current!.Stat.Version)]);
        if (write.Has(UndoActions.Create)) Create(write.Wanted!);
        else if (write is { Current: { } now, Wanted: { } wanted }) Overwrite(now, wanted);
    }

    /// <summary>True if each list needs one transaction; false if its operations are also safe one by one.</summary>
    public bool IsAtomic { get; }

    /// <summary>True if they create a znode that is open whatever its parent's ACL is.</summary>
    public bool CreatesOpen { get; private set; }

    /// <summary>The operations before any other write.</summary>
    public List<WriteRequest> Unlock { get; } = [];

    /// <summary>The operations before the creation of its children.</summary>
    public List<WriteRequest> Content { get; } = [];

    /// <summary>Ends the transaction of <see cref="Content"/>, because each new child advances the counter.</summary>
    public RaiseSequence? Sequence { get; private set; }

    /// <summary>The operations after all writes of its children.</summary>
    public List<WriteRequest> Finish { get; } = [];

    /// <summary>Returns atomic operations, unless the servers lack them or the value leaves no room for them.</summary>
    public static ZnodeOperations Of(ZnodeWrite write, Destination to)
    {
        if (to.IsExtended && new ZnodeOperations(write, to, isAtomic: true) is var atomic
            && TransactionPacker.Fit([.. atomic.Content, atomic.Sequence], to)
            && TransactionPacker.Fit(atomic.Finish, to))
        {
            return atomic;
        }
        return new ZnodeOperations(write, to, isAtomic: false);
    }

    /// <summary>Returns the entries of the ACL that grant READ, without their other permissions.</summary>
    private static HashSet<Acl> Readers(PastZnode znode) =>
    [
        .. znode.Acl.Where(static entry => entry.Permissions.HasFlag(Permissions.Read))
            .Select(static entry => entry with { Permissions = Permissions.Read }),
    ];

    private static bool IsPublic(PastZnode znode) => Readers(znode).Any(static entry => entry.Scheme == "world");

    /// <summary>True if the ACL of <paramref name="other"/> may admit a client that cannot read the znode.</summary>
    /// <remarks>Masked digests of one user look equal, whatever their passwords, so any mask counts.</remarks>
    public static bool AddsReaders(PastZnode znode, PastZnode other) => !IsPublic(znode)
        && (znode.IsAclRedacted || other.IsAclRedacted || !Readers(other).IsSubsetOf(Readers(znode)));

    private void Create(PastZnode wanted)
    {
        var counters = _to.IsExtended ? _write.Counters : default;
        var own = IsAtomic || counters == default ? Permissions.None : Permissions.Write | Permissions.Admin;
        var isInterim = !_write.MayInherit && !_to.Grants(wanted.Acl, _write.ForChildren | own);
        var isWithheld = isInterim && MustWithhold(wanted);
        var acl = isInterim ? Interim(wanted.Acl) : wanted.Acl;
        AddCreate(new Create(_path, isWithheld ? null : wanted.Data, acl, wanted.Mode)
        {
            TimeToLiveMs = (long)(wanted.TimeToLive?.TotalMilliseconds ?? 0),
        });
        if (counters.Version > 0) Content.Add(new RaiseVersion(_path, counters.Version));
        if ((_aclVersion = counters.AclVersion) > 0) Content.Add(new RaiseVersion(_path, _aclVersion, IsOfAcl: true));
        if (counters.Sequence > 0 && IsAtomic) Sequence = new RaiseSequence(_path, counters.Sequence);
        else if (counters.Sequence > 0) Content.Add(new RaiseSequence(_path, counters.Sequence));
        if (isWithheld) Finish.Add(new SetData(_path, wanted.Data, counters.Version));
        if (isInterim) Finish.Add(SetAcl(wanted.Acl));
    }

    private void AddCreate(Create create)
    {
        CreatesOpen = !_write.MayInherit && create.Acl.SequenceEqual(Acl.Open);
        var open = create with { Acl = ExplicitlyOpen };
        if (!CreatesOpen || _write.HasOpenParent || !_to.IsExtended) Content.Add(create);
        else if (TransactionPacker.SizeIfTooLarge(open, _to) is null) Content.Add(open);
        else Content.AddRange([create, new SetAcl(_path, Acl.Open, 0)]);
    }

    private void Overwrite(PastZnode now, PastZnode wanted)
    {
        var (setsData, setsAcl) = (_write.Has(UndoActions.SetData), _write.Has(UndoActions.SetAcl));
        var forData = setsData ? Permissions.Write : Permissions.None;
        // Without a transaction for both, only those who may read both values keep READ in between.
        var mustHide = !IsAtomic && setsData && !Readers(now).SetEquals(Readers(wanted))
            && !(IsPublic(now) && IsPublic(wanted));
        var underCurrent = !IsAtomic ? _write.ForChildren | forData
            : _write.ForChildren.HasFlag(Permissions.Delete) ? _write.ForChildren
            : Permissions.None;
        if (setsAcl && (mustHide || !_to.Grants(now.Acl, underCurrent)))
        {
            IEnumerable<Acl> kept = !mustHide ? now.Acl
                : IsPublic(now) ? Readers(wanted)
                : IsPublic(wanted) ? Readers(now)
                : Readers(now).Intersect(Readers(wanted));
            Unlock.AddRange([.. Guard(), SetAcl(Interim(kept))]);
        }

        if (IsAtomic || Unlock.Count == 0) Content.AddRange(Guard());
        if (_write.Has(UndoActions.AdvanceCounter)) Content.Add(new RaiseSequence(_path, _write.Counters.Sequence));
        if (setsAcl && _to.IsExtended && _write.Counters.AclVersion > _aclVersion + 1)
            Content.Add(new RaiseVersion(_path, _aclVersion = _write.Counters.AclVersion, IsOfAcl: true));
        if (setsAcl && IsAtomic)
        {
            SetTogether(wanted, _to.Grants(now.Acl, forData) ? Permissions.None : forData);
            return;
        }
        SetData(wanted.Data);
        if (setsAcl) Finish.Add(SetAcl(wanted.Acl));
    }

    /// <param name="wanted">The data and the ACL.</param>
    /// <param name="lacking">WRITE if the current ACL forbids setting the data.</param>
    private void SetTogether(PastZnode wanted, Permissions lacking)
    {
        var isInterim = !_to.Grants(wanted.Acl, _write.ForChildren | lacking);
        var isWithheld = isInterim && _write.Has(UndoActions.SetData) && MustWithhold(wanted);
        var setAcl = SetAcl(isInterim ? Interim(wanted.Acl) : wanted.Acl);
        if (lacking != Permissions.None) Content.Add(setAcl);
        var version = SetData(isWithheld ? null : wanted.Data);
        if (lacking == Permissions.None) Content.Add(setAcl);
        if (isWithheld) Finish.Add(new SetData(_path, wanted.Data, version));
        if (isInterim) (_write.ForChildren == Permissions.None ? Content : Finish).Add(SetAcl(wanted.Acl));
    }

    /// <summary>Sets the data if the write does, and returns the version afterwards.</summary>
    private int SetData(byte[]? data)
    {
        var version = _write.Current!.Stat.Version;
        if (!_write.Has(UndoActions.SetData)) return version;
        Content.Add(new SetData(_path, data, version++));
        if (_to.IsExtended && _write.Counters.Version > version && version > 0)
            Content.Add(new RaiseVersion(_path, version = _write.Counters.Version));
        return version;
    }

    /// <summary>An interim ACL gives ADMIN to all clients of an address, so a secret waits for the final one.</summary>
    private bool MustWithhold(PastZnode wanted) =>
        IsAtomic && !_to.HasLogin && _write.ForChildren != 0 && wanted.Data is [_, ..] && !IsPublic(wanted);

    private WriteRequest[] Guard() => _to.IsExtended && _write.Current is { IsHidden: false } now
        ? [new CheckUnchanged(_path, now.Stat with { AclVersion = _aclVersion }, IgnoreChildren: true)]
        : [];

    private SetAcl SetAcl(IReadOnlyList<Acl> acl) => new(_path, acl, _aclVersion++);

    private Acl[] Interim(IEnumerable<Acl> acl)
    {
        var writesSecret = (_write.Has(UndoActions.Create) || _write.Has(UndoActions.SetData))
            && _write.Wanted is { Data: [_, ..] } wanted && !IsPublic(wanted);
        if (writesSecret && _to.IsExtended && !IsAtomic && !_to.HasLogin)
        {
            throw ZabException.For(ZabError.NoAuth, _path).Because(
                "This value is too large to be written together with its ACL, which needs a client with a login.");
        }
        return InterimAcl.Of(acl, _to, _path);
    }
}
