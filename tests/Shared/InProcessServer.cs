using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Host;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Testing;

/// <summary>A server with the program's own configuration and a secret, in the test's process.</summary>
internal sealed class InProcessServer : IAsyncDisposable
{
    private readonly TestFolder _folder = new("port");
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _awaited = [];
    private ServerSystem? _server;

    public ExtendedActorSystem System { get; private set; } = null!;

    public ServerPlan Plan { get; private set; } = null!;

    public Address Address => System.Provider.DefaultAddress;

    /// <summary>Warnings, errors, and the ends of associations.</summary>
    public ConcurrentQueue<object> Events { get; } = [];

    public static async Task<InProcessServer> StartAsync(
        int id, int[] ports, string settings = "", KnownNodes? knownNodes = null)
    {
        var server = new InProcessServer();
        var file = Path.Combine(server._folder, "zab.conf");
        await File.WriteAllTextAsync(file, $$"""
            {{new MemberList(ports).Hocon}}
            {{FixtureSettings.ClusterNode}}
            akka { stdout-loglevel = OFF, loggers = [] }
            akka.extensions = ["{{typeof(Observer).FullName}}, {{typeof(Observer).Assembly.GetName().Name}}"]
            akka.zab {
              server-id = {{id}}
              secret = "only the servers know this"
              client-port { host = "127.0.0.1", port = 0 }
            }
            {{settings}}
            """);
        var plan = ServerPlan.Read(new ServerOptions(file, Path.Combine(server._folder, "data"), [], null, false));
        server.Plan = plan;
        await server.StartSystemAsync(knownNodes);
        return server;
    }

    /// <summary>Starts an actor system on the server's data.</summary>
    public async Task StartSystemAsync(KnownNodes? knownNodes = null)
    {
        Observer.Starting.Value = this;
        _server = await ServerSystem.StartAsync(Plan, ClusterPlan.Of(Plan), knownNodes ?? new KnownNodes());
    }

    /// <summary>Stops the actor system, and keeps the data.</summary>
    public Task StopSystemAsync() => Interlocked.Exchange(ref _server, null)?.StopAsync() ?? Task.CompletedTask;

    public Task ServingAsync() => Zab.Get(System).WhenServingAsync().WaitAsync(Hang.Limit);

    /// <summary>Waits until it is up in its cluster. A node that comes earlier waits for seed-node-timeout.</summary>
    public Task JoinedAsync() =>
        Poll.UntilAsync(() => Cluster.Cluster.Get(System).SelfMember.Status == Cluster.MemberStatus.Up, Hang.Limit);

    /// <summary>Completes when the log has a warning with this text, or had one.</summary>
    public Task WarnsAsync(string text)
    {
        var warned = _awaited.GetOrAdd(text, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        foreach (var earlier in Events) Check(earlier);
        return warned.Task.WaitAsync(Hang.Limit);
    }

    public async ValueTask DisposeAsync()
    {
        await StopSystemAsync();
        if (Directory.Exists(_folder))
            await File.WriteAllLinesAsync(Path.Combine(_folder, "server.log"), Events.Select(static one => $"{one}"));
        _folder.Dispose();
    }

    private void Check(object happened)
    {
        foreach (var (text, warned) in _awaited)
            if (happened is Warning warning && $"{warning.Message}".Contains(text, StringComparison.Ordinal)) warned.TrySetResult();
    }

    /// <summary>Gives the test the actor system, which the program keeps to itself.</summary>
    internal sealed class Observer : ExtensionIdProvider<Observer>, IExtension
    {
        public static readonly AsyncLocal<InProcessServer> Starting = new();

        public override Observer CreateExtension(ExtendedActorSystem system)
        {
            var server = Starting.Value!;
            server.System = system;
            var recorder = system.SystemActorOf(Props.Create(() => new Recorder(server)));
            foreach (var type in (Type[])[typeof(Warning), typeof(Error), typeof(DisassociatedEvent), typeof(QuarantinedEvent)])
                system.EventStream.Subscribe(recorder, type);
            return this;
        }
    }

    private sealed class Recorder(InProcessServer server) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            server.Events.Enqueue(message);
            server.Check(message);
        }
    }
}
