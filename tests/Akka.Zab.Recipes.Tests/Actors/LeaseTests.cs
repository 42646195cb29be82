using System.Buffers.Binary;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Akka.NET's lease, kept by the ensemble.</summary>
public sealed class LeaseTests(Ensembles ensembles) : IAsyncLifetime, IClassFixture<Ensembles>
{
    private const string Shard = "owner-shard-accounts-1";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly List<ActorSystem> _systems = [];

    public static TheoryData<Via> All => Ensembles.OverTheWire;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    [Theory, MemberData(nameof(All))]
    public async Task One_owner_has_it_until_it_is_released(Via via)
    {
        var path = await ensembles.RootAsync(via);
        var (a, b) = (Lease(via, path, "a"), Lease(via, path, "b"));
        Assert.IsType<ZabLease>(a);
        Assert.False(a.CheckLease());
        Assert.True(await a.Acquire());
        Assert.True(await a.Acquire());
        Assert.True(a.CheckLease());
        Assert.False(await b.Acquire());
        Assert.False(b.CheckLease());
        Assert.True(await a.Release());
        Assert.False(a.CheckLease());
        Assert.True(await a.Release());
        Assert.True(await b.Acquire());
    }

    [Theory, MemberData(nameof(All))]
    public async Task An_owner_of_the_same_name_waits_like_any_other(Via via)
    {
        var path = await ensembles.RootAsync(via);
        var (earlier, later) = (Lease(via, path, "a"), Lease(via, path, "a"));
        Assert.True(await earlier.Acquire());
        Assert.False(await later.Acquire());
        Assert.True(earlier.CheckLease());
        Assert.True(await earlier.Release());
        Assert.True(await later.Acquire());
    }

    [Theory, MemberData(nameof(All))]
    public async Task Whoever_holds_it_is_told_that_it_is_lost_and_can_get_it_again(Via via)
    {
        var path = await ensembles.RootAsync(via);
        var lease = Lease(via, path, "a");
        var lost = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await lease.Acquire(lost.SetResult));
        await using (var zab = await ensembles.ConnectAsync(via, path)) await zab.DeleteAsync("/leases/shard%2F1");
        Assert.Null(await lost.Task.WaitAsync(Patience));
        Assert.False(lease.CheckLease());
        Assert.True(await lease.Acquire());
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_delayed_release_does_not_delete_the_lease_of_the_next_owner(Via via)
    {
        const string Znode = "/leases/shard%2F1";
        var root = await ensembles.RootAsync(via);
        await using var proxy = FaultyProxy.Start(ensembles.Address(via));
        await using var other = await ensembles.ConnectAsync(via, root);
        var lease = Lease($"127.0.0.1:{proxy.Port}{root}", "/leases", "a", "20s");
        Assert.True(await lease.Acquire());
        Assert.True(await ReplacedDuringAsync(lease.Release));

        // The next owner creates a plain ephemeral znode, as every release of the client does.
        async Task<bool> ReplacedDuringAsync(Func<Task<bool>> call)
        {
            var stalled = proxy.StallAt(DeletesLease);
            var calling = call();
            await stalled.WaitAsync(Patience);
            await other.DeleteAsync(Znode);
            var next = await other.CreateAsync(Znode, "b"u8.ToArray(), CreateMode.Ephemeral);
            proxy.Become(Fault.None);
            var result = await calling;
            Assert.Equal(next.Stat, await other.ExistsAsync(Znode));
            return result;
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task Many_leases_in_one_znode_are_taken_and_released_at_once(Via via)
    {
        var root = await ensembles.RootAsync(via);
        await using var earlier = await ensembles.ConnectAsync(via, root);
        await earlier.CreatePathAsync("/leases");
        var names = Enumerable.Range(0, 40).Select(static i => $"shard{i}").ToArray();
        Lease(via, root, "a");
        var leases = names.Select(name => LeaseProvider.Get(_systems[0]).GetLease(name, "my-lease", "a")).ToArray();
        Assert.All(await Task.WhenAll(leases.Select(static lease => lease.Acquire())), Assert.True);
        Assert.All(await Task.WhenAll(leases.Select(static lease => lease.Release())), Assert.True);
        await earlier.SyncAsync();
        Assert.Empty((await earlier.GetChildrenAsync("/leases")).Names);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Owners_in_one_actor_system_exclude_each_other_and_a_release_ends_an_acquire(Via via)
    {
        var a = Lease(via, await ensembles.RootAsync(via), "a");
        var b = LeaseProvider.Get(_systems[0]).GetLease("shard/1", "my-lease", "b");

        var acquiring = a.Acquire();
        Assert.True(await a.Release());
        Assert.True(acquiring.IsCompleted);

        Assert.True(await b.Acquire());
        Assert.False(await a.Acquire());
        Assert.True(await a.Release());
        Assert.Equal((false, true), (a.CheckLease(), b.CheckLease()));
    }

    [Theory, MemberData(nameof(All))]
    public async Task The_check_at_startup_creates_nothing_and_needs_no_permission_on_ancestors(Via via)
    {
        await using var zab = await ensembles.ConnectAsync(via, await ensembles.RootAsync(via));
        await LeaseAccess.CheckAsync(zab, "/orders/leases");
        Assert.Empty((await zab.GetChildrenAsync("/")).Names);

        await zab.CreatePathAsync("/orders/leases");
        await zab.SetAclAsync("/orders", [Acl.Open[0] with { Permissions = Permissions.Read }]);
        await LeaseAccess.CheckAsync(zab, "/orders/leases");
        await zab.CreatePathAsync("/orders/leases");

        var refusal = await Assert.ThrowsAnyAsync<ZabException>(() => LeaseAccess.CheckAsync(zab, "/orders/other"));
        Assert.Equal(ZabError.NoAuth, refusal.Error);
        Assert.StartsWith("/orders/other: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("CREATE permission on /orders.", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NoAuthException>(() => zab.CreatePathAsync("/orders/other"));
    }

    [Theory, MemberData(nameof(All))]
    public async Task The_check_at_startup_needs_the_permission_to_release(Via via)
    {
        await using var zab = await ensembles.ConnectAsync(via, await ensembles.RootAsync(via));
        await zab.CreatePathAsync("/leases");
        await zab.SetAclAsync("/leases", [Acl.Open[0] with { Permissions = Permissions.All & ~Permissions.Delete }]);

        var refusal = await Assert.ThrowsAnyAsync<ZabException>(() => LeaseAccess.CheckAsync(zab, "/leases"));

        Assert.Contains("DELETE permission on /leases.", refusal.Message, StringComparison.Ordinal);
        await LeaseAccess.CheckAsync(zab, "/leases/own");
    }

    [Fact, Trait("Tier", "System")]
    public async Task A_refused_release_is_repeated_once_it_is_permitted()
    {
        var root = await ensembles.RootAsync(Via.Wire);
        await using var zab = await ensembles.ConnectAsync(Via.Wire, root);
        var (lease, next) = (Lease(Via.Wire, root, "a"), Lease(Via.Wire, root, "b"));
        Assert.True(await lease.Acquire());
        await zab.SetAclAsync("/leases", [Acl.Open[0] with { Permissions = Permissions.All & ~Permissions.Delete }]);
        await Assert.ThrowsAsync<LeaseException>(lease.Release);

        const Permissions documented = Permissions.Read | Permissions.Create | Permissions.Delete;
        await zab.SetAclAsync("/leases", [Acl.Open[0] with { Permissions = documented }]);

        Assert.True(await Poll.HoldsAsync(next.Acquire, Patience, 200));
    }

    [Fact]
    public async Task Without_a_server_it_fails_in_time_and_is_not_held()
    {
        var lease = Lease("127.0.0.1:1", "/leases", "a", "200ms");
        await Assert.ThrowsAsync<LeaseTimeoutException>(lease.Acquire);
        Assert.False(lease.CheckLease());
    }

    [Fact]
    public async Task A_release_during_an_outage_does_not_wait_for_a_pending_acquire()
    {
        var lease = Lease("127.0.0.1:1", "/leases", "a", "20s");
        var acquiring = lease.Acquire();

        Assert.True(lease.Release().IsCompletedSuccessfully);
        Assert.False(await acquiring);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Only_the_release_of_a_held_lease_waits_for_the_servers(bool isHeld)
    {
        var root = await ensembles.RootAsync(Via.Wire);
        await using var proxy = FaultyProxy.Start(ensembles.Address(Via.Wire));
        await using var zab = await ensembles.ConnectAsync(Via.Wire, root);
        var lease = Lease($"127.0.0.1:{proxy.Port}{root}", "/leases", "a", "20s");
        var lost = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await lease.Acquire(lost.SetResult));
        if (!isHeld) await Task.WhenAll(zab.DeleteAsync("/leases/shard%2F1"), lost.Task).WaitAsync(Patience);
        proxy.Become(Fault.Stall);

        var releasing = lease.Release();

        Assert.Equal(!isHeld, releasing.IsCompleted);
        proxy.Become(Fault.None);
        Assert.True(await releasing);
    }

    [Fact]
    public async Task A_refused_release_is_logged()
    {
        var root = await ensembles.RootAsync(Via.Wire);
        await using var zab = await ensembles.ConnectAsync(Via.Wire, root);
        var lease = Lease(Via.Wire, root, "a");
        using var log = Inbox.Create(_systems[0]);
        _systems[0].EventStream.Subscribe(log.Receiver, typeof(Event.Warning));
        Assert.True(await lease.Acquire());
        await zab.SetAclAsync("/leases", [Acl.Open[0] with { Permissions = Permissions.Read }]);

        await Assert.ThrowsAsync<LeaseException>(lease.Release);

        Assert.NotNull(log.ReceiveWhere(static line => $"{line}".Contains("could not be released"), Patience));
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_shard_waits_for_its_lease_beyond_the_operation_timeout(Via via)
    {
        var servers = ensembles.Address(via) + await ensembles.RootAsync(via);
        var (old, moved) = (Lease(servers, "/leases", "a", "20s", Shard), Lease(servers, "/leases", "b", "1ms", Shard));
        using var log = Inbox.Create(_systems[1]);
        _systems[1].EventStream.Subscribe(log.Receiver, typeof(Event.Warning));
        Assert.True(await old.Acquire());

        var acquiring = moved.Acquire();
        log.ReceiveWhere(static line => $"{line}".Contains("The shard keeps waiting"), Patience);
        Assert.False(acquiring.IsCompleted);
        await old.Release();

        Assert.True(await acquiring.WaitAsync(Patience));
        Assert.Equal((false, true), (old.CheckLease(), moved.CheckLease()));
    }

    [Fact]
    public async Task A_shard_that_stops_while_it_waits_leaves_the_lease_to_its_next_instance()
    {
        var servers = ensembles.Address(Via.Wire) + await ensembles.RootAsync(Via.Wire);
        await using var proxy = FaultyProxy.Start(ensembles.Address(Via.Wire));
        var old = Lease(servers, "/leases", "a", "20s", Shard);
        var moved = Lease($"127.0.0.1:{proxy.Port}{servers[servers.IndexOf('/')..]}", "/leases", "b", "20s", Shard);
        Assert.True(await old.Acquire());
        var stalled = proxy.StallAt(WatchesLease);
        var first = moved.Acquire();
        await stalled.WaitAsync(Patience);

        var (releasing, second) = (moved.Release(), moved.Acquire());

        Assert.Equal((false, true), (await first, await releasing));
        proxy.Become(Fault.None);
        await old.Release();
        Assert.True(await second.WaitAsync(Patience));
    }

    [Fact]
    public async Task The_release_of_a_shard_does_not_wait_for_the_servers()
    {
        var root = await ensembles.RootAsync(Via.Wire);
        await using var proxy = FaultyProxy.Start(ensembles.Address(Via.Wire));
        await using var zab = await ensembles.ConnectAsync(Via.Wire, root);
        var lease = Lease($"127.0.0.1:{proxy.Port}{root}", "/leases", "a", "20s", Shard);
        Assert.True(await lease.Acquire());
        proxy.Become(Fault.Stall);

        Assert.True(lease.Release().IsCompletedSuccessfully);

        Assert.False(lease.CheckLease());
        proxy.Become(Fault.None);
        await new ZabBarrier(zab, $"/leases/{Shard}").WaitAsync().WaitAsync(Patience);
    }

    [Fact]
    public async Task A_singleton_gets_a_lease_whose_release_it_has_overtaken_and_is_refused_one_that_stays()
    {
        const string Name = "owner-singleton-billing";
        var root = await ensembles.RootAsync(Via.Wire);
        await using var proxy = FaultyProxy.Start(ensembles.Address(Via.Wire));
        var old = Lease(ensembles.Address(Via.Wire) + root, "/leases", "a", "20s", Name);
        var next = Lease($"127.0.0.1:{proxy.Port}{root}", "/leases", "b", "20s", Name);
        Assert.True(await old.Acquire());
        Assert.False(await next.Acquire());
        var stalled = proxy.StallAt(WatchesLease);

        var acquiring = next.Acquire();
        await stalled.WaitAsync(Patience);
        await old.Release();
        proxy.Become(Fault.None);

        Assert.True(await acquiring);
    }

    /// <summary>True if these frames end with a read (4) of a lease that sets a watch.</summary>
    private static bool WatchesLease(byte[] frames) => Split(frames).Any(static frame =>
        frame is [_, _, _, _, _, _, _, _, 0, 0, 0, 4, .., 1] && frame.AsSpan().IndexOf("owner-"u8) >= 0);

    /// <summary>True if one of these frames is a delete (2) or a transaction (14) that names the lease.</summary>
    private static bool DeletesLease(byte[] frames) => Split(frames).Any(static frame =>
        frame is [_, _, _, _, _, _, _, _, 0, 0, 0, 2 or 14, ..] && frame.AsSpan().IndexOf("shard"u8) >= 0);

    private static IEnumerable<byte[]> Split(byte[] frames)
    {
        for (var rest = frames; rest.Length >= 12;)
        {
            var length = Math.Clamp(4 + BinaryPrimitives.ReadInt32BigEndian(rest), 12, rest.Length);
            yield return rest[..length];
            rest = rest[length..];
        }
    }

    private Lease Lease(Via via, string root, string owner) =>
        Lease(ensembles.Address(via) + root, "/leases", owner, "20s");

    private Lease Lease(string servers, string path, string owner, string timeout, string name = "shard/1")
    {
        var system = ActorSystem.Create("owner", ConfigurationFactory.ParseString($$"""
            akka.loglevel = WARNING
            {{DenyOpenServer.ClientSettings}}
            my-lease {
              lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
              connect-string = "{{servers}}"
              path = "{{path}}"
              lease-operation-timeout = {{timeout}}
            }
            """));
        _systems.Add(system);
        return LeaseProvider.Get(system).GetLease(name, "my-lease", owner);
    }
}
