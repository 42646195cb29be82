using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Extensions;
using Akka.Zab.TestKit;
using Akka.Zab.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Recipes.Tests.Contexts;

/// <summary>No call of the libraries continues on its caller's synchronization context.</summary>
public sealed class SynchronizationContextTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private static readonly byte[] Data = [1];

    private readonly ContextCalls _calls = new();

    public static TheoryData<string> Libraries =>
    [
        .. new[] { typeof(ZabClient), typeof(Zab), typeof(ZooKeeperPort), typeof(IZabLock), typeof(TestEnsemble) }
            .Select(static type => type.Assembly.GetName().Name!),
        "Akka.Zab.Client.Hosting", "Akka.Zab.Hosting",
    ];

    /// <summary>This also covers the branches that a call takes only after a failure.</summary>
    [Theory, MemberData(nameof(Libraries))]
    public void No_await_captures_the_context(string library)
    {
        Type[] capturing =
        [
            typeof(TaskAwaiter), typeof(TaskAwaiter<>), typeof(ValueTaskAwaiter), typeof(ValueTaskAwaiter<>),
            typeof(YieldAwaitable.YieldAwaiter),
        ];
        var assembly = Assembly.Load(library);

        // The state machine of an async method has a field for each type of awaiter.
        Assert.Empty(
            from type in assembly.GetTypes()
            where type.IsAssignableTo(typeof(IAsyncStateMachine))
            from field in type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            let awaiter = field.FieldType.IsGenericType ? field.FieldType.GetGenericTypeDefinition() : field.FieldType
            // The port's accept loop and the transport's receive loop yield to the pool's global queue.
            where capturing.Contains(awaiter)
                && type.DeclaringType?.Name is not ("ClientListener" or "SocketAssociation")
            select type.FullName);
        // .NET's operators for async streams capture the context.
        Assert.DoesNotContain(
            typeof(AsyncEnumerable).Assembly.GetName().Name,
            assembly.GetReferencedAssemblies().Select(static name => name.Name));
    }

    [Fact]
    public async Task No_public_call_of_the_client_posts_to_the_context()
    {
        var address = Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire);
        var zab = await _calls.Start(() => ZabClient.ConnectAsync(address, DenyOpenServer.Options, Patient));
        var sessions = new ZabSessions(address, DenyOpenServer.Options);
        await _calls.Start(() => sessions.GetAsync(Patient));

        await UseZnodesAsync(zab);
        await UseBackupAsync();
        await UseWatchesAsync(zab, sessions);
        await UseHistoryAsync(zab);
        await UseLocksAsync(zab);
        await UseMembershipsAsync(zab, sessions);
        await UseWaitsAsync(zab);
        await UseValuesAsync(zab);
        await _calls.Start(() => sessions.DisposeAsync());
        await _calls.Start(() => zab.DisposeAsync());

        Assert.Empty(_calls.Posted.Distinct());
        // Akka.NET calls these overrides from its actors.
        Assert.Equal(
            ["ZabLease.Acquire", "ZabLease.Release", "ZabServiceDiscovery.Lookup"],
            AsyncMethodsOf(typeof(ZabClient).Assembly).Except(_calls.Called).Order());
    }

    [Fact]
    public async Task No_public_call_of_the_TestKit_posts_to_the_context()
    {
        var ensemble = await _calls.Start(() => TestEnsemble.StartAsync(3, "", Patient));
        var zab = await _calls.Start(() => ensemble.ConnectAsync(null, Patient));
        await _calls.Start(() => ensemble.ExpireSessionAsync(zab, Patient));
        var killed = await _calls.Start(() => ensemble.KillLeaderAsync(Patient));
        await _calls.Start(() => ensemble.RestartAsync(killed, Patient));
        var leader = await _calls.Start(() => ensemble.WaitForLeaderAsync(Patient));
        var member = Zab.Get(ensemble.SystemOf(leader));
        await _calls.Start(() => member.WhenServingAsync(Patient));
        await _calls.Start(() => member.StatusAsync(Patient));
        var client = await ensemble.ConnectAsync(null, Patient);
        Func<FaultRun, Task> body = run => _calls.Start(() => run.PointAsync(client, Patient));
        await _calls.Start(() => ensemble.RunWithFaultsAsync(1, body, false, null, Patient));
        await UseHostFaultsAsync(ensemble);
        await _calls.Start(() => ensemble.StopAsync(leader, Patient));
        await _calls.Start(() => ensemble.DisposeAsync());

        Assert.Empty(_calls.Posted.Distinct());
        Assert.Empty(AsyncMethodsOf(typeof(TestEnsemble).Assembly).Except(_calls.Called));
    }

    private static IEnumerable<string> AsyncMethodsOf(Assembly assembly) =>
        from type in assembly.GetExportedTypes()
        from method in type.GetMethods()
        let returned = method.ReturnType.Name.Split('`')[0]
        where method.DeclaringType == type && returned is "Task" or "ValueTask" or "IAsyncEnumerable"
        select ContextCalls.NameOf(method);

    private async Task UseHostFaultsAsync(TestEnsemble ensemble)
    {
        const string Node = """
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            """;
        await using var host = new ServiceCollection().AddLogging()
            .AddAkka("orders", static akka => akka.AddHocon(Node, HoconAddMode.Prepend))
            .UseTestEnsemble(ensemble).BuildServiceProvider();
        await _calls.Start(() => ensemble.SplitAsync(new[] { host }, Patient));
        await _calls.Start(() => ensemble.WaitForClusterAsync(Patient));
        await _calls.Start(() => ensemble.IsolateAsync(host, Patient));
        await _calls.Start(() => ensemble.CrashAsync(host, Patient));
    }

    private async Task UseZnodesAsync(ZabClient zab)
    {
        var (check, read) = (new WriteRequest[] { new Check("/z") }, new ReadRequest[] { new GetData("/z") });
        await _calls.Start(() => zab.CreateAsync("/z", Data, new CreateOptions(), Patient));
        await _calls.Start(() => zab.CreateWithTimeToLiveAsync("/z/ttl", Data, Patience, false, null, Patient));
        await _calls.Start(() => zab.CreatePathAsync("/z/a/b", CreateMode.Persistent, Patient));
        await _calls.Start(() => zab.SetDataAsync("/z", Data, -1, Patient));
        await _calls.Start(() => zab.SetOrCreateAsync("/z/c", Data, null, Patient));
        await _calls.Start(() => zab.SetAclAsync("/z", zab.DefaultAcl, -1, Patient));
        await _calls.Start(() => zab.MultiAsync(check, Patient));
        await _calls.Start(() => zab.Transaction().Check("/z", -1).CommitAsync(Patient));
        await _calls.Start(() => zab.SyncAsync(Patient));
        await _calls.Start(() => zab.ExistsAsync("/z", ReadConsistency.Linearizable, false, Patient));
        await _calls.Start(() => zab.GetDataAsync("/z", ReadConsistency.Linearizable, false, Patient));
        await _calls.Start(() => zab.GetChildrenAsync("/z", ReadConsistency.Linearizable, false, Patient));
        await _calls.Start(() => zab.MultiReadAsync(read, ReadConsistency.Linearizable, Patient));
        await _calls.Start(() => zab.GetAclAsync("/z", Patient));
        await _calls.Start(() => zab.GetAllChildrenNumberAsync("/z", Patient));
        await _calls.Start(() => zab.GetChildrenPageAsync("/z", null, 1, Patient));
        await _calls.Start(() => zab.GetEphemeralsAsync("/", Patient));
        await _calls.ReadAsync(() => zab.ReadChildrenAsync("/z", 1, Patient));
        await _calls.Start(() => zab.DeleteAsync("/z/c", true, Patient));
        await _calls.Start(() => zab.DeleteTreeAsync("/z/a", Patient));
        var password = "alice:secret"u8.ToArray();
        await _calls.Start(() => zab.AddAuthAsync("digest", password, Patient));
        await _calls.Start(() => zab.WhoAmIAsync(Patient));
        // The server refuses these, after a round trip.
        await Assert.ThrowsAnyAsync<ZabException>(() => _calls.Start(() => zab.TransferLeadershipAsync(9, Patient)));
        await Assert.ThrowsAnyAsync<ZabException>(() => _calls.Start(() => zab.ReconfigureAsync("x", -1, Patient)));
    }

    /// <summary>A backup needs its own server, because other tests hide znodes on the shared one.</summary>
    private async Task UseBackupAsync()
    {
        await using var server = await OneServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Address, null, Patient);
        await _calls.Start(() => zab.BackupAsync(Stream.Null, null, Patient));
    }

    private async Task UseWatchesAsync(ZabClient zab, ZabSessions sessions)
    {
        var since = (await zab.SetDataAsync("/z", Data)).ModifiedZxid;
        await _calls.Start(() => zab.AddWatchAsync("/z", AddWatchMode.Persistent, Patient));
        await Task.WhenAll(_calls.ReadAsync(() => zab.ReadWatchEventsAsync(Patient), 1), zab.SetDataAsync("/z", Data));
        await _calls.Start(() => zab.RemoveWatchesAsync("/z", WatchType.Any, Patient));
        await _calls.Start(() => zab.ResumeWatchAsync("/z", since, AddWatchMode.Persistent, Patient));
        await _calls.ReadAsync(() => zab.ReadStatesAsync(Patient), 1);
        await _calls.ReadAsync(() => zab.WatchDataAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => zab.WatchChildrenAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => zab.WatchSubtreeAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => sessions.WatchDataAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => sessions.WatchChildrenAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => sessions.WatchSubtreeAsync("/z", Patient), 1);
        await _calls.ReadAsync(() => sessions.WatchAsync((it, token) => it.WatchDataAsync("/z", token), Patient), 1);
        var cache = await _calls.Start(() => ZnodeCache.StartAsync(zab, "/z", Patient));
        await Task.WhenAll(_calls.ReadAsync(() => cache.ReadChangesAsync(Patient), 1), zab.SetDataAsync("/z", []));
        await _calls.Start(() => cache.DisposeAsync());
    }

    private async Task UseHistoryAsync(ZabClient zab)
    {
        await zab.CreateAsync("/h", Data);
        var zxid = (await zab.CreateAsync("/h/a", Data)).Stat.CreatedZxid;
        var at = HistoryPoint.FromZxid(zxid);
        await zab.SetDataAsync("/h/a", []);
        await _calls.Start(() => zab.GetHistoryRangeAsync(Patient));
        await _calls.Start(() => zab.ResolvePointAsync(at, Patient));
        await _calls.Start(() => zab.ResolvePointsAsync(new[] { at }, Patient));
        await _calls.Start(() => zab.GetTransactionAsync(zxid, Patient));
        await _calls.Start(() => zab.GetDataAtAsync("/h", at, Patient));
        await _calls.Start(() => zab.GetChildrenAtAsync("/h", at, Patient));
        await _calls.ReadAsync(() => zab.ReadChildrenAtAsync("/h", at, Patient));
        await _calls.ReadAsync(() => zab.ReadTreeAtAsync("/h", at, Patient));
        await _calls.ReadAsync(() => zab.ReadHistoryAsync("/h/a", null, Patient));
        await _calls.ReadAsync(() => zab.DiffAsync("/h", at, null, Patient));
        var plan = await _calls.Start(() => zab.PlanUndoAsync("/h/a", at, null, Patient));
        await _calls.Start(() => zab.ApplyUndoAsync(plan, null, Patient));

        using var file = new MemoryStream();
        using var export = await _calls.Start(() => SubtreeExport.ReadAsync(zab, "/h", false, null, Patient));
        await _calls.Start(() => export.SaveAsync(file, Patient));
        file.Position = 0;
        using var loaded = await _calls.Start(() => SubtreeExport.LoadAsync(file, Patient));
        var import = await _calls.Start(() => SubtreeImport.PlanAsync(zab, loaded, "/copy", false, null, Patient));
        await _calls.Start(() => import.ApplyAsync(null, Patient));
    }

    private async Task UseLocksAsync(ZabClient zab)
    {
        var (mutex, shared) = (new ZabMutex(zab, "/mutex"), new ZabSharedLock(zab, "/shared"));
        var (semaphore, both) = (new ZabSemaphore(zab, "/semaphore", 1), new ZabMultiLock(zab, ["/a", "/b"]));
        await ReleaseAsync(_calls.Start(() => mutex.AcquireAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => mutex.AcquireAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => mutex.TryAcquireAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => mutex.TryAcquireAsync(Patient)));
        await _calls.Start(() => mutex.RequestReleaseAsync(Patient));
        await ReleaseAsync(_calls.Start(() => shared.AcquireSharedAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => shared.AcquireSharedAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireSharedAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireSharedAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => shared.AcquireExclusiveAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => shared.AcquireExclusiveAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireExclusiveAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireExclusiveAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => shared.AcquireUpgradeableAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireUpgradeableAsync(Patience, Patient)));
        await ReleaseAsync(_calls.Start(() => shared.TryAcquireUpgradeableAsync(Patient)));
        var reader = await _calls.Start(() => shared.AcquireUpgradeableAsync(Patient));
        await ReleaseAsync(_calls.Start(() => reader.UpgradeAsync(Patient)));
        await _calls.Start(() => shared.RequestReleaseAsync(Patient));
        await ReleaseAsync(_calls.Start(() => semaphore.AcquireAsync(Patient)));
        await ReleaseAsync(_calls.Start(() => semaphore.TryAcquireAsync(Patience, Patient)));
        await _calls.Start(() => semaphore.CountAsync(Patient));
        var holds = await _calls.Start(() => both.AcquireAsync(Patient));
        await _calls.Start(() => holds.DisposeAsync());
        await _calls.Start(() => both.TryAcquireAsync(Patience, Patient));

        var election = new ZabElection(zab, "/election", "me");
        var leading = _calls.Start(() => election.LeadAsync(Patient));
        await _calls.ReadAsync(() => election.WatchLeaderAsync(Patient), 1);
        await _calls.Start(() => election.GetLeaderAsync(Patient));
        await _calls.Start(() => election.GetCandidatesAsync(Patient));
        await ReleaseAsync(leading);
        using CancellationTokenSource first = new(), second = new();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _calls.Start(() => election.RunWhileLeadingAsync((a, b) => first.CancelAsync(), first.Token)));
        var partitions = new ZabPartitions(zab, "/partitions", "me", 1) { GracePeriod = TimeSpan.Zero };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _calls.Start(() => partitions.RunAsync((a, b, c) => second.CancelAsync(), second.Token)));
    }

    private async Task UseMembershipsAsync(ZabClient zab, ZabSessions sessions)
    {
        var (group, names) = (new ZabGroup(zab, "/group"), new ZabNames(zab, "/names", "me"));
        var member = await _calls.Start(() => group.JoinAsync("me", Data, Patient));
        await _calls.Start(() => group.UpdateAsync(member, Data, Patient));
        await _calls.Start(() => group.GetMembersAsync(Patient));
        await _calls.ReadAsync(() => group.WatchAsync(Patient), 1);
        await ReleaseAsync(_calls.Start(() => names.TryClaimAsync("a", Patient)));
        await ReleaseAsync(_calls.Start(() => names.ClaimNextAsync("n", Patient)));
        await _calls.Start(() => names.TryKeepAsync("b", Patient));
        await _calls.Start(() => names.KeepNextAsync("n", Patient));
        await _calls.Start(() => names.FindAsync("b", Patient));
        await _calls.Start(() => names.GiveUpAsync("b", Patient));

        var registry = new ZabServiceRegistry(zab, "/services");
        var instance = new ServiceInstance("one", new Uri("http://orders.example"));
        var registration = await _calls.Start(() => registry.RegisterAsync("s", instance, null, null, Patient));
        await _calls.Start(() => registration.UpdateAsync(instance, Patient));
        await _calls.Start(() => registry.GetInstancesAsync("s", Patient));
        await _calls.ReadAsync(() => registry.WatchAsync("s", Patient), 1);
        await _calls.Start(() => registration.DisposeAsync());

        var presence = new ZabPresence(sessions, "/presence");
        await _calls.Start(() => presence.WhenThereAsync(Patient));
        await _calls.ReadAsync(() => presence.ReadStatesAsync(Patient), 1);
        await _calls.Start(() => presence.SetDataAsync(Data, Patient));
        await _calls.Start(() => presence.DisposeAsync());
    }

    private async Task UseWaitsAsync(ZabClient zab)
    {
        var (barrier, party) = (new ZabBarrier(zab, "/barrier"), new ZabDoubleBarrier(zab, "/parties", 1));
        await _calls.Start(() => barrier.CloseAsync(Patient));
        await Task.WhenAll(
            _calls.Start(() => barrier.WaitAsync(Patient)), _calls.Start(() => barrier.OpenAsync(Patient)));
        await _calls.Start(() => party.EnterAsync(Patient));
        await _calls.Start(() => party.LeaveAsync(Patient));

        var (queue, commit) = (new ZabQueue(zab, "/queue"), new ZabTwoPhaseCommit(zab, "/commit"));
        await _calls.Start(() => queue.EnqueueAsync(Data, 1, TimeSpan.Zero, Patient));
        await _calls.Start(() => queue.CountAsync(Patient));
        var item = await _calls.Start(() => queue.TakeAsync(Patient));
        await _calls.Start(() => item.AcknowledgeAsync());
        string[] participants = ["a"];
        await _calls.Start(() => commit.BeginAsync("t", participants, Data, Patient));
        await _calls.Start(() => commit.GetDataAsync("t", Patient));
        await _calls.Start(() => commit.VoteAsync("t", "a", true, Patience, Patient));
        await _calls.Start(() => commit.WaitAsync("t", Patience, Patient));
        await _calls.Start(() => commit.AbortAsync("t", Patient));
        await _calls.Start(() => commit.ForgetAsync("t", Patient));
    }

    private async Task UseValuesAsync(ZabClient zab)
    {
        var (counter, value) = (new ZabCounter(zab, "/counter"), new ZabValue(zab, "/value"));
        await _calls.Start(() => counter.AddAsync(1, Patient));
        await _calls.Start(() => counter.GetAsync(Patient));
        await _calls.Start(() => value.UpdateAsync(_ => Data, Patient));
        await _calls.Start(() => value.GetAsync(Patient));
        await _calls.Start(() => new ZabIds(zab, "/ids").NextAsync(Patient));
        var json = (JsonTypeInfo<string>)JsonSerializerOptions.Default.GetTypeInfo(typeof(string));
        var settings = await _calls.Start(() => ZabConfiguration<string>.StartAsync(zab, "/settings", json, Patient));
        await _calls.Start(() => settings.UpdateAsync(_ => "new", Patient));
        await _calls.ReadAsync(() => settings.ReadAsync(Patient), 1);
        await _calls.Start(() => settings.DisposeAsync());
    }

    private async Task ReleaseAsync<T>(Task<T> acquiring) where T : Hold?
    {
        Hold hold = (await acquiring)!;
        await _calls.Start(() => hold.DisposeAsync());
    }
}
