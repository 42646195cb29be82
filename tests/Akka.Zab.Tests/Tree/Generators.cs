using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;
using FsCheck;
using FsCheck.Fluent;

namespace Akka.Zab.Tests.Tree;

/// <summary>Random requests over few paths, so that they meet each other, with illegal ones among them.</summary>
internal static class Generators
{
    public static readonly long[] SessionIds = [Edits.Session, Edits.Session + 1, -5];

    public static readonly Gen<byte[]?> Data = Gen.OneOf(
        Gen.Constant<byte[]?>(null), Gen.Constant<byte[]?>([]), Gen.Choose(0, 255).Select(b => (byte)b).ArrayOf()!);

    private static readonly Gen<long> Session = Gen.Frequency(
        (8, Gen.Constant(SessionIds[0])), (4, Gen.Constant(SessionIds[1])), (1, Gen.Constant(SessionIds[2])));

    private static readonly Gen<string> Name = Gen.Elements("a", "b", "ab", "c-", "\u00e9", "\u4e2d", "\uff01");

    private static readonly Gen<string> LegalPath =
        Gen.Choose(1, 3).SelectMany(depth => Name.ListOf(depth)).Select(names => "/" + string.Join('/', names));

    private static readonly Gen<string> OddPath = Gen.Elements(
        "", "/", "a", "//", "/a/", "/a//b", "/.", "/a/..", "/...", "/a/\u0001", "/\u0000", "/a/b\u0000", "/\ud800",
        "/zookeeper", "/zookeeper/quota", "/zookeeper/config", "/zookeeper/config/x", "/zookeeper/x", "/a/0000000000",
        "/a/b/c-0000000001");

    public static readonly Gen<string> Path = Gen.Frequency((12, LegalPath), (1, OddPath));

    private static readonly Gen<int> Version = Gen.Frequency((3, Gen.Constant(-1)), (2, Gen.Choose(0, 3)));

    private static readonly Gen<CreateMode> Mode = Gen.Frequency(
        (8, Gen.Elements(CreateMode.Persistent)),
        (6, Gen.Elements(CreateMode.Ephemeral, CreateMode.PersistentSequential, CreateMode.EphemeralSequential)),
        (1, Gen.Elements(CreateMode.Container, CreateMode.PersistentWithTtl, (CreateMode)7, (CreateMode)(-1))));

    private static readonly Gen<IReadOnlyList<Acl>> Acls = Gen.Frequency(
        (24, Gen.Constant(Acl.Open)),
        (1, Gen.Constant<IReadOnlyList<Acl>>([new Acl(Permissions.All, "world", "anyone")])),
        (1, Gen.Elements<IReadOnlyList<Acl>>(
            [], [new Acl(Permissions.Read, "world", "anyone")], [new Acl(Permissions.All, "world", "someone")],
            [Acl.Open[0], new Acl(Permissions.All, "digest", "a:b")], [new Acl(Permissions.All, "digest", "a:b")],
            [new Acl((Permissions)0x1D, "world", "anyone"), new Acl(Permissions.Read, "ip", "10.0.0.0/8")])));

    private static readonly Gen<WriteRequest> Single = Gen.Frequency(
        (6, from path in Path
            from data in Data
            from acl in Acls
            from mode in Mode
            select (WriteRequest)new Create(path, data, acl, mode)),
        (3, from path in Path from version in Version select (WriteRequest)new Delete(path, version)),
        (4, from path in Path
            from data in Data
            from version in Version
            select (WriteRequest)new SetData(path, data, version)),
        (1, from path in Path from version in Version select (WriteRequest)new Client.Check(path, version)));

    public static readonly Gen<WriteRequest> Write = Gen.Frequency(
        (20, Single),
        (5, Gen.Choose(0, 5).SelectMany(n => Single.ListOf(n)).Select(ops => (WriteRequest)new Multi([.. ops]))),
        (2, from path in Path from acl in Acls from version in Version select (WriteRequest)new SetAcl(path, acl, version)),
        (1, Gen.Constant<WriteRequest>(new Multi([new Client.Check("/"), new CloseSession()]))),
        (2, from id in Gen.Elements(SessionIds)
            from secret in Gen.Choose(0, 1)
            select (WriteRequest)new OpenSession(id, [(byte)secret], 1000 + secret)));

    public static readonly Arbitrary<(WriteRequest Request, long Session)[]> Runs = Arb.From(
        Gen.Sized(size => Gen.Frequency(
            (30, from request in Write from session in Session select (request, session)),
            (1, Gen.Elements(SessionIds).Select(session => ((WriteRequest)new CloseSession(), session))))
            .ArrayOf(size * 2)),
        Shrunk);

    // Fewer names than in LegalPath, because most extended writes need a znode that exists.
    private static readonly Gen<string> CommonPath = Gen.Frequency(
        (12, Gen.Elements("/a", "/a", "/a", "/b", "/a/a", "/a/b", "/a/b", "/a/b/\u00e9", "/ab")), (1, Path));

    private static readonly Gen<int> Counter =
        Gen.Elements(0, 7, SequenceCounter.WarningThreshold - 1, SequenceCounter.WarningThreshold, int.MaxValue);

    // A transaction of Edits takes a millisecond, so the short TTLs expire within a run.
    private static readonly Gen<WriteRequest> CommonCreate =
        from path in CommonPath
        from data in Data
        from acl in Gen.Frequency((3, Acls), (1, Gen.Constant<IReadOnlyList<Acl>>([Acl.Open[0], Acl.ReadOnly[0]])))
        from mode in Gen.Frequency(
            (1, Gen.Constant(CreateMode.Persistent)),
            (2, Gen.Elements([.. Enum.GetValues<CreateMode>(), CreateModes.SequentialContainer])))
        from ttl in Gen.Elements(1L, 3, 60_000, (1L << 40) - 1)
        select (WriteRequest)new Create(path, data, acl, mode) { TimeToLiveMs = mode.HasTimeToLive() ? ttl : 0 };

    private static readonly Gen<WriteRequest> ExtendedOperation =
        from path in Gen.Frequency((9, CommonPath), (1, Gen.Constant("/")))
        from data in Data
        from acl in Acls
        from counter in Counter
        from flag in Gen.Elements(false, true)
        from operation in Gen.Frequency(
            (1, CommonCreate),
            (3, Gen.Elements<WriteRequest>(
                new Delete(path), new SetData(path, data), new SetAcl(path, acl), new RaiseSequence(path, counter),
                new RaiseVersion(path, counter, flag), new CheckAbsent(path), new CheckUnchanged(path, default, flag),
                new CheckAccess(path, Permissions.Write), new CheckQuota(path, 1, counter))))
        select operation;

    // The steps that set a quota or change its limits. Quotas may be nested, and may cover their own znodes.
    private static readonly Gen<WriteRequest[]> SetQuota =
        from path in Gen.Elements("/a", "/a", "/a/b", "/b", PathRules.ZooKeeper, PathRules.Quota)
        from text in Gen.Elements(
            "count=2,bytes=10", "count=-1,bytes=-1=;countHardLimit=3", "count=9,bytes=9=;byteHardLimit=60", "nonsense")
        let folder = PathRules.Quota + path
        let limits = Encoding.UTF8.GetBytes(text)
        select (WriteRequest[])
        [
            new Create(ZnodePath.Parent(folder), null, Acl.Open), new Create(folder, null, Acl.Open),
            new SetData(folder + QuotaRules.LimitsName, limits),
            new Create(folder + QuotaRules.LimitsName, limits, Acl.Open),
            new Create(folder + QuotaRules.StatsName, null, Acl.Open),
        ];

    private static readonly Gen<WriteRequest> ExtendedWrite = Gen.Frequency(
        (8, Write),
        (12, CommonCreate),
        (12, Gen.Choose(1, 3).SelectMany(n => ExtendedOperation.ListOf(n))
            .Select(operations => (WriteRequest)new Multi([.. operations]))),
        (3, CommonPath.Select(path => (WriteRequest)new Reap(path, MaxNeverUsedMs: 5))),
        (2, CommonPath.Select(path => (WriteRequest)new DeleteTree(path))),
        (1, Gen.Elements("/a", "/a/b", PathRules.ZooKeeper)
            .Select(path => (WriteRequest)new DeleteTree(PathRules.Quota + path))),
        (1, Gen.Elements<WriteRequest>(new CloseSession(), new OpenSession(Edits.Session, [1, 2, 3], 4000))));

    /// <summary>
    /// Like <see cref="Runs"/>, with what <see cref="TreeModel"/> lacks: valid TTLs, quotas, subtree deletes and
    /// extended writes. A <see cref="CheckUnchanged"/> has no stat, which is known only during the run.
    /// </summary>
    public static readonly Arbitrary<(WriteRequest Request, long Session)[]> ExtendedRuns = Arb.From(
        Gen.Sized(size => (
                from requests in Gen.Frequency((15, ExtendedWrite.ArrayOf(1)), (1, SetQuota))
                from session in Gen.Frequency((3, Gen.Constant(Edits.Session)), (1, Session))
                select requests.Select(request => (request, session)))
            .ArrayOf(size * 2).Select(steps => steps.SelectMany(step => step).ToArray())),
        Shrunk);

    private static readonly Gen<Txn> OddTxn = Gen.OneOf(
        from path in Path
        from data in Data
        from acl in Acls
        from owner in Gen.Elements(0L, 1L, 2L, long.MinValue)
        from number in Gen.Elements(0, int.MinValue, int.MaxValue)
        from lifetime in Gen.Elements(0L, -1L, long.MinValue, long.MaxValue)
        select (Txn)new CreateTxn(path, data, acl, owner, number, lifetime),
        Path.Select(path => (Txn)new DeleteTxn(path)),
        from path in Path from data in Data select (Txn)new SetDataTxn(path, data, int.MinValue),
        from path in Path from acl in Acls select (Txn)new SetAclTxn(path, acl, int.MinValue),
        Data.Select(data => (Txn)new ReconfigTxn(data ?? [])),
        Gen.Elements(0, int.MinValue, int.MaxValue).Select(timeout => (Txn)new OpenSessionTxn([], timeout)),
        Path.ArrayOf().Select(paths => (Txn)new CloseSessionTxn(paths)));

    /// <summary>Transactions as no leader makes them.</summary>
    public static readonly Arbitrary<Txn[]> OddTxns = Arb.From(
        Gen.OneOf(OddTxn, OddTxn.ArrayOf().Select(parts => (Txn)new MultiTxn(parts))).ArrayOf(), Shrunk);

    /// <summary>A property over every value that the generator makes, with the same values each time.</summary>
    public static void Holds<T>(Arbitrary<T> values, Action<T> property, int tests = 200) =>
        Prop.ForAll(values, property).Check(Config.QuickThrowOnFailure.WithMaxTest(tests).WithReplay(20260101, 1));

    /// <summary>A run without one half, or without one of its requests.</summary>
    public static IEnumerable<T[]> Shrunk<T>(T[] run)
    {
        if (run.Length > 3)
        {
            yield return run[..(run.Length / 2)];
            yield return run[(run.Length / 2)..];
        }

        for (var i = 0; i < run.Length; i++)
            yield return [.. run[..i], .. run[(i + 1)..]];
    }
}
