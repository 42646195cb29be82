using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Undo;

/// <summary>A plan names each permission that it gives to somebody whom the znode's latest ACL denied it.</summary>
public sealed class UndoGrantTests(UndoTests.Server server) : IClassFixture<UndoTests.Server>
{
    // Null stands for a client without a login. Alice, who makes all requests, has every permission.
    private static readonly string?[] _users = [null, "bob", "carol"];

    private readonly ZabClient _zab = server.Alice;
    private readonly string _root = $"/{Guid.NewGuid():N}";

    /// <summary>ZAB_UNDO_SEEDS sets their number.</summary>
    public static TheoryData<int> Seeds => new(Enumerable.Range(
        0, int.TryParse(Environment.GetEnvironmentVariable("ZAB_UNDO_SEEDS"), out var count) ? count : 20));

    [Fact]
    public async Task A_deleted_znode_and_its_ancestor_are_compared_with_their_ACLs_at_the_deletion()
    {
        await _zab.CreateAsync(_root, []);
        var point = HistoryPoint.FromZxid((await _zab.CreateAsync($"{_root}/db", [1])).Stat.CreatedZxid);
        await _zab.SetAclAsync($"{_root}/db", Acl.Creator);
        await _zab.SetAclAsync(_root, [.. Acl.Creator, .. Acl.ReadOnly]);
        await _zab.DeleteAsync(_root, recursive: true);

        var plan = await _zab.PlanUndoAsync($"{_root}/db", point);

        Assert.Equal([Permissions.All & ~Permissions.Read, Permissions.All], plan.Steps.Select(step => step.Grants));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_unknown_ACL_counts_as_closed_unless_the_stat_shows_that_it_was_never_changed(bool wasChanged)
    {
        var then = new PastZnode("/a", default) { Acl = Acl.ReadOnly, Stat = new() { CreatedZxid = 1 } };
        var input = new UndoInput(default, default, [new("/a", ZnodeDifferences.Deleted, then, null)], new());
        Assert.Equal(Permissions.Read, UndoPlanner.Plan(input).Steps.Single().Grants);

        // Release 0.15 lists deleted znodes without their ACLs.
        var last = then with { Acl = [], Stat = then.Stat with { AclVersion = wasChanged ? 1 : 0 } };
        input.LastStates["/a"] = (last, last);

        Assert.Equal(wasChanged ? Permissions.Read : Permissions.None, UndoPlanner.Plan(input).Steps.Single().Grants);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task The_plan_names_exactly_what_anybody_gains(int seed)
    {
        var random = new Random(seed);
        string[] paths = [_root, $"{_root}/a", $"{_root}/a/b", $"{_root}/c"];
        Dictionary<string, Acl[]> latest = [];
        Dictionary<string, long> live = [];
        Dictionary<long, Acl[]> atDeletion = [];
        foreach (var path in paths) await CreateAsync(path);
        var point = HistoryPoint.FromZxid((await _zab.GetDataAsync(paths[^1])).Stat.CreatedZxid);
        for (var left = random.Next(2, 14); left > 0; left--) await ChangeAsync(paths[random.Next(paths.Length)]);

        var options = new UndoOptions { LastValues = seed % 4 == 3 };
        var plan = await _zab.PlanUndoAsync(paths[seed % 3], point, options);
        await _zab.ApplyUndoAsync(plan);

        foreach (var step in plan.Steps.Where(step => step.Actions != UndoActions.AdvanceCounter))
        {
            var acl = (await _zab.GetAclAsync(step.Path)).Acl;
            var gained = Gained(latest[step.Path], acl);
            // A new znode of the same name does not lift the protection of the deleted one's data.
            if (atDeletion.TryGetValue(step.Restored!.Stat.CreatedZxid, out var last)) gained |= Gained(last, acl);
            Assert.Equal((step.Path, gained), (step.Path, step.Grants));
        }

        async Task CreateAsync(string path) => live[path] =
            (await _zab.CreateAsync(path, [(byte)random.Next(256)], acl: latest[path] = NewAcl())).Stat.CreatedZxid;

        async Task ChangeAsync(string path)
        {
            if (!live.ContainsKey(path))
            {
                if (path == _root || live.ContainsKey(ZnodePath.Parent(path))) await CreateAsync(path);
                return;
            }
            switch (random.Next(4))
            {
                case 0:
                    await _zab.DeleteAsync(path, recursive: true);
                    foreach (var gone in paths.Where(one => ZnodePath.IsWithin(one, path)))
                    {
                        if (live.Remove(gone, out var created)) atDeletion[created] = latest[gone];
                    }
                    break;
                case 1:
                    await _zab.SetDataAsync(path, [(byte)random.Next(256)]);
                    break;
                default:
                    await _zab.SetAclAsync(path, latest[path] = NewAcl());
                    break;
            }
        }

        Acl[] NewAcl() =>
        [
            EntryOf("alice", Permissions.All),
            .. _users.Where(_ => random.Next(2) == 0).Select(user => EntryOf(user, (Permissions)random.Next(1, 32))),
        ];
    }

    private static Acl EntryOf(string? user, Permissions permissions) => user is null
        ? new(permissions, "world", "anyone")
        : new(permissions, "digest", DigestHash.IdOf(System.Text.Encoding.UTF8.GetBytes($"{user}:secret")));

    /// <summary>Asks the server's own check for each user and permission.</summary>
    private static Permissions Gained(IReadOnlyList<Acl> before, IReadOnlyList<Acl> after) => (
        from user in _users
        let who = user is null ? Identities.None : Identities.None.With(new("digest", EntryOf(user, 0).Id))
        from bit in Enumerable.Range(0, 5)
        let permission = (Permissions)(1 << bit)
        where AclRules.Permits(after, permission, who) && !AclRules.Permits(before, permission, who)
        select permission).Aggregate(Permissions.None, static (all, one) => all | one);
}
