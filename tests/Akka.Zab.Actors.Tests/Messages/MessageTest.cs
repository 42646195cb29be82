using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>An application's actor system, a tree of its own on a shared server, and a client that observes the tree.</summary>
public abstract class MessageTest(OneServer server) : IAsyncLifetime
{
    protected static readonly TimeSpan Timeout = Hang.Limit;

    protected ActorSystem Sys { get; } = ActorSystem.Create("app", "akka { loglevel = ERROR, actor.ask-timeout = 60s }");

    protected string Address => server.Address;

    /// <summary>The connection string, with this test's chroot.</summary>
    protected string Servers { get; private set; } = "";

    protected string Root => Servers[Address.Length..];

    protected ZabClient Other { get; private set; } = null!;

    public async Task InitializeAsync() => Other = await ZabClient.ConnectAsync(Servers = await server.RootAsync());

    public async Task DisposeAsync()
    {
        await Sys.Terminate().WaitAsync(Timeout);
        await Other.DisposeAsync();
    }

    protected static Create NewZnode(string path) => new(path, [], Acl.Open);

    protected Task UntilChildrenAsync(string path, int count) =>
        OneServer.UntilAsync(async () => ((await Other.ExistsAsync(path))?.ChildCount ?? 0) == count);

    protected static Task UntilUnwatchedAsync(ZabClient zab, string path) => OneServer.UntilAsync(async () =>
        await zab.CallAsync(new CheckWatches(path, WatchType.Any), default)
            is ErrorReply { Error: ZabError.NoWatcher });

    /// <summary>A user actor whose messages the test reads in order.</summary>
    protected sealed class Probe
    {
        private readonly Channel<object> _received = Channel.CreateUnbounded<object>();

        public Probe(ActorSystem system) => Ref = system.ActorOf(Props.Create(() => new Receiver(_received.Writer)));

        public IActorRef Ref { get; }

        public Task<object> NextAsync() => _received.Reader.ReadAsync().AsTask().WaitAsync(Timeout);

        public async Task<T> NextAsync<T>() => Assert.IsType<T>(await NextAsync());

        /// <summary>Skips messages of this type until one matches.</summary>
        public async Task<T> UntilAsync<T>(Func<T, bool> matches)
        {
            while (true)
                if (await NextAsync<T>() is var message && matches(message)) return message;
        }

        public async Task<T> FailureAsync<T>() => Assert.IsType<T>((await NextAsync<Status.Failure>()).Cause);

        public Task<T> AskAsync<T>(IActorRef target, object message)
        {
            target.Tell(message, Ref);
            return NextAsync<T>();
        }
    }

    private sealed class Receiver(ChannelWriter<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.TryWrite(message);
    }
}
