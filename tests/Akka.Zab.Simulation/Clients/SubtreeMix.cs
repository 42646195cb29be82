using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Simulation.Clients;

/// <summary>
/// The less common requests of one client: every create mode, ACL changes, every operation of a multi, and subtree
/// deletes. All clients use the same subtree, so that these conflict.
/// </summary>
internal sealed class SubtreeMix
{
    private const string Root = "/tree", Branch = "/tree/branch";

    private static readonly CreateMode[] Modes = Enum.GetValues<CreateMode>();

    // The stat of Branch and the zxid that the client saw last. Conditional writes refer to them.
    private Stat stat;
    private long lastZxid;

    /// <summary>The ACL of the subtree's root. It must grant every client all permissions.</summary>
    public IReadOnlyList<Acl> SharedAcl { get; init; } = Acl.Open;

    /// <summary>Records a reply to the client.</summary>
    public void Answered(Request request, Reply reply, long zxid)
    {
        lastZxid = Math.Max(lastZxid, zxid);
        if (request is GetData { Path: Branch } && reply is DataReply data)
            stat = data.Stat;
    }

    /// <summary>Chooses a write, and a read that shows its effect.</summary>
    public (OperationKind Kind, Request Request)[] Next(Random chance, Func<long> value) =>
    [
        (OperationKind.Write, Write(chance, value)),
        // The children of Branch have no watch, because the leader may reap one in the last instant of a run.
        chance.Next(6) switch
        {
            0 => (OperationKind.SyncedRead, new GetChildren(Branch)),
            1 => (OperationKind.Read, new GetChildren(Root, Watch: true)),
            _ => (OperationKind.Read, new GetData(Branch, Watch: true)),
        },
    ];

    private WriteRequest Write(Random chance, Func<long> value)
    {
        var leaf = $"{Branch}/leaf{chance.Next(3)}";
        // Each multi writes a unique value, by which the checks find it in the log if it was not answered.
        return chance.Next(20) switch
        {
            < 4 => new Multi([new CheckAbsent(Branch), Make(Root), Make(Branch)]),
            < 9 => Make(leaf, Modes[chance.Next(Modes.Length)]),
            9 => new Multi([Make($"{leaf}/child"), new Delete($"{leaf}/child")]),
            10 => new Multi([new CheckAbsent(leaf), new CheckQuota(Root, 1, 8), Set(Root)]),
            11 => new Multi([new RaiseSequence(Branch, chance.Next(20)), Make(leaf, CreateMode.PersistentSequential)]),
            12 or 13 => new Multi([new CheckUnchanged(Branch, stat, IgnoreChildren: chance.Next(2) == 0), Set(Branch)]),
            14 => new Multi([new CheckAccess(Branch, Permissions.All, stat.CreatedZxid), Set(Root)]),
            15 => new Multi([new RaiseVersion(Branch, chance.Next(6), IsOfAcl: chance.Next(2) == 0), Set(Root)]),
            16 => new Multi([new Check(Branch, stat.Version), ChangeAcl(Root, -1)]),
            17 => ChangeAcl(Branch, stat.AclVersion),
            18 => new DeleteTree(chance.Next(3) == 0 ? leaf : Root),
            _ => new DeleteTree(Root) { UnchangedSince = chance.Next(2) == 0 ? lastZxid : stat.ModifiedZxid },
        };

        SetData Set(string path) => new(path, Values.Of(value()));

        SetAcl ChangeAcl(string path, int version) => new(path, [.. SharedAcl, Values.AclOf(value())], version);

        Create Make(string path, CreateMode mode = CreateMode.Persistent) =>
            new(path, Values.Of(value()), path == Root ? SharedAcl : Acl.Open, mode)
            {
                TimeToLiveMs = mode.HasTimeToLive() ? 200 : 0,
            };
    }
}
