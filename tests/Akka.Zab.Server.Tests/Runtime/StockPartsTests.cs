using System.Diagnostics;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Cli;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Tests.Runtime;

/// <summary><c>hocon/stock.conf</c> replaces each of our runtime parts with Akka.NET's own, and the ensemble works on them.</summary>
[Trait("Tier", "System")]
public sealed class StockPartsTests
{
    private const string Stock = "stock.conf";

    [Fact]
    public async Task Three_servers_keep_their_data_through_a_leader_kill_and_a_restart()
    {
        await using var servers = new ExampleServers { Environment = { ["ZAB_SECRET"] = "sixteen characters" } };
        string[] frequentSnapshots = ["--set", "akka.zab.snapshot.every-transactions=100"];
        var processes = Enumerable.Range(1, 3).ToDictionary(id => id, id => servers.Start(Stock, id, frequentSnapshots));
        await using (var client = await servers.ConnectAsync()) await CreateAsync(client, "/before", 300);
        var leader = await LeaderAsync(servers);

        await processes[leader].DisposeAsync();
        var survivors = string.Join(',', processes.Keys.Where(id => id != leader).Select(servers.ClientAddress));
        // Opening a session is a write, so this waits for the new leader.
        await using (var client = await servers.ConnectAsync(hosts: survivors)) await CreateAsync(client, "/after", 20);
        servers.Start(Stock, leader, frequentSnapshots);

        await using var restarted = await servers.ConnectAsync(hosts: servers.ClientAddress(leader));
        await restarted.SyncAsync();
        Assert.Equal(300, (await restarted.GetChildrenAsync("/before")).Names.Count);
        Assert.Equal(20, (await restarted.GetChildrenAsync("/after")).Names.Count);
    }

    [Fact]
    public async Task A_server_uses_none_of_our_parts_with_the_stock_file_and_all_of_them_without_it()
    {
        string[] ours =
        [
            "DueScheduler", "IdentifySerializer", "InlineDispatch", "NoDeploymentSerializer", "NoJsonSerializer", "NoProtobufSerializer",
            "OwnThreadExecutor", "SocketTransport", "SqliteJournal", "SqliteSnapshots", "WatchSerializer",
        ];
        string[] stock =
        [
            "DaemonMsgCreateSerializer", "HashedWheelTimerScheduler", "MiscMessageSerializer",
            "NewtonSoftJsonSerializer", "ProtobufSerializer",
            "SqlSnapshotStore", "SqlWriteJournal", "SystemMessageSerializer", "TcpTransport",
        ];

        Assert.Equal(ours, await PartsInUseAsync("three-servers.conf"));
        Assert.Equal(stock, await PartsInUseAsync(Stock));
    }

    private static async Task CreateAsync(ZabClient client, string parent, int children)
    {
        await client.CreateAsync(parent, []);
        await Task.WhenAll(Enumerable.Range(0, children).Select(child => client.CreateAsync($"{parent}/{child}", [])));
    }

    private static async Task<int> LeaderAsync(ExampleServers servers)
    {
        using var timeout = new CancellationTokenSource(Hang.Limit);
        for (var id = 1; ; id = (id % 3) + 1)
        {
            var report = await ServerReport.AskAsync(servers.ClientAddress(id), Hang.Limit, timeout.Token);
            if (report.Role == "leader") return id;
            timeout.Token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Runs one server of a file in this process, and returns the names of the types that do each job.</summary>
    private static async Task<string[]> PartsInUseAsync(string file)
    {
        using var folder = new TestFolder("stock");
        string[] alone =
        [
            "akka.loglevel=OFF", "akka.stdout-loglevel=OFF", "akka.zab.server-id=1", "akka.zab.members=[]", "akka.cluster.seed-nodes=[]",
            "akka.remote.dot-netty.tcp.hostname=127.0.0.1", "akka.remote.dot-netty.tcp.public-hostname=127.0.0.1",
            "akka.remote.dot-netty.tcp.port=0",
        ];
        var plan = ServerPlan.Read(new ServerOptions(Path.Combine(Repository.Hocon, file), folder, alone, null, false));
        var system = (ExtendedActorSystem)ActorSystem.Create(plan.SystemName, plan.Config);
        try
        {
            await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
            var actors = Descendants(system.Provider.RootGuardian).ToList();
            object[] serialized =
                [new object(), new Google.Protobuf.WellKnownTypes.Empty(), new Identify(null), new Dispatch.SysMsg.Terminate()];
            Type[] parts =
            [
                system.Scheduler.GetType(),
                Remoting.GuardedTransport.GuardOf(system)!.Transport.GetType(),
                .. serialized.Select(message => system.Serialization.FindSerializerFor(message).GetType()),
                system.Serialization.FindSerializerForType(
                    Type.GetType("Akka.Remote.DaemonMsgCreate, Akka.Remote", throwOnError: true)).GetType(),
                .. actors.Where(actor => actor.Self.Path.Name is "akka.zab.journal" or "akka.zab.snapshots")
                    .Select(actor => actor.Props.Type),
                .. (await Task.WhenAll(actors.Select(actor => actor.Dispatcher).Distinct().Select(OurExecutorsAsync)))
                    .SelectMany(types => types),
            ];
            return [.. parts.Select(part => part.Name).Distinct().Order(StringComparer.Ordinal)];
        }
        finally
        {
            await system.Terminate().WaitAsync(Hang.Limit);
        }
    }

    private static IEnumerable<ActorCell> Descendants(IActorRef actor) =>
        actor is ActorRefWithCell { Underlying: ActorCell cell } parent
        ? parent.Children.SelectMany(Descendants).Prepend(cell)
        : [];

    /// <summary>The types of the client assembly that are on the stack when a dispatcher runs something.</summary>
    private static Task<Type[]> OurExecutorsAsync(MessageDispatcher dispatcher)
    {
        var found = new TaskCompletionSource<Type[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        dispatcher.Schedule(() => found.SetResult(
        [
            .. new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).OfType<Type>()
                .Where(type => type.Assembly == typeof(SocketTransport).Assembly).Select(type => type.DeclaringType ?? type),
        ]));
        return found.Task.WaitAsync(Hang.Limit);
    }
}
