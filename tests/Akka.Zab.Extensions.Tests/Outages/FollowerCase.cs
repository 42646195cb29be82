using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>
/// The rows of <see cref="FollowerContractTests"/>. All follow one znode, which is a document, a service instance, a
/// group member and a candidate at once. Each row starts its follower, and returns a function that shows its state.
/// </summary>
internal sealed class FollowerCase(ActorSystem system, string address, ZabClient writer) : IAsyncDisposable
{
    private const string Registry = "/x", Service = "/x/orders", Name = "lock-0000000001", Znode = $"{Service}/{Name}";
    private const string Before = "before", After = "after";

    private readonly ZabSessions _sessions = new(address);
    private readonly CancellationTokenSource _stop = new();
    private readonly Stack<Func<ValueTask>> _cleanups = [];
    private Func<Task<string?>> _show = null!;
    private volatile Task<string?> _latest = Task.FromResult<string?>(null);

    public async Task StartAsync(string follower)
    {
        await writer.CreatePathAsync(Service);
        await writer.CreateAsync(Znode, Document(Before));
        await writer.CreateAsync($"{Znode}/{Before}", []);
        _show = await GetType().GetMethod(follower)!.CreateDelegate<Func<Task<Func<Task<string?>>>>>(this)();
        Assert.True(await ShowsAsync(Before), $"{follower} has not loaded.");
    }

    /// <summary>Changes the znode's data and its children. Both events depend on the znode's ACL alone.</summary>
    public Task ChangeAsync() => writer.MultiAsync(
    [
        new SetData(Znode, Document(After)),
        new Create($"{Znode}/{After}", [], [new Acl(Permissions.Admin, "world", "anyone")]),
    ]);

    public Task SetAclAsync(IReadOnlyList<Acl> acl) => writer.SetAclAsync(Znode, acl);

    public Task<bool> CatchesUpAsync() => ShowsAsync(After);

    public Task<Func<Task<string?>>> DataStream() =>
        Read(_sessions.WatchDataAsync(Znode), static state => Text(state.Data));

    public Task<Func<Task<string?>>> ChildrenStream() =>
        Read(_sessions.WatchChildrenAsync(Znode), static children => string.Join(' ', children!.Names));

    public Task<Func<Task<string?>>> SubtreeStream() => Read(
        _sessions.WatchSubtreeAsync(Znode),
        static changes => string.Concat(changes.Select(static change => Text(change.After?.Data))));

    public Task<Func<Task<string?>>> GroupStream() =>
        Read(new ZabGroup(_sessions, Service).WatchAsync(), static members => Text(members.Single().Data));

    public Task<Func<Task<string?>>> LeaderStream() =>
        Read(new ZabElection(_sessions, Service, "reader").WatchLeaderAsync(), static leader => leader?.Id);

    public Task<Func<Task<string?>>> FollowMessage() => Tell(follower => new Follow(Znode, follower));

    public Task<Func<Task<string?>>> FollowLeaderMessage() => Tell(follower => new FollowLeader(Service, follower));

    public async Task<Func<Task<string?>>> Cache()
    {
        var cache = await ZnodeCache.StartAsync(_sessions, Service);
        _cleanups.Push(cache.DisposeAsync);
        return Show(() => Text(cache.Current.GetValueOrDefault(Znode)?.Data));
    }

    public async Task<Func<Task<string?>>> Configuration()
    {
        var type = (JsonTypeInfo<JsonObject>)JsonSerializerOptions.Default.GetTypeInfo(typeof(JsonObject));
        var settings = await ZabConfiguration<JsonObject>.StartAsync(_sessions, Znode, type);
        _cleanups.Push(settings.DisposeAsync);
        return Show(() => settings.Current?.ToJsonString());
    }

    public Task<Func<Task<string?>>> HostSubtreeConfiguration() =>
        ConfigureAsync(Service, ZabConfigurationFormat.Subtree, Name);

    public Task<Func<Task<string?>>> HostJsonConfiguration() =>
        ConfigureAsync(Znode, ZabConfigurationFormat.Json, "address");

    public Task<Func<Task<string?>>> HostDiscovery()
    {
        var builder = OneServer.Builder();
        builder.Services.AddZabClient(address);
        var host = builder.Build();
        var registry = new RegistryCache(
            host.Services.GetRequiredService<IZabClientProvider>(), static () => null,
            new ZabServiceDiscoveryOptions { RegistryPath = Registry }, TimeProvider.System, NullLogger.Instance);
        _cleanups.Push(((IAsyncDisposable)host).DisposeAsync);
        _stop.Token.Register(registry.Dispose);
        return Task.FromResult(async Task<string?> () =>
            (await registry.GetAsync(true, default)).State.Services?["orders"].SingleOrDefault()?.Address.Host);
    }

    public Task<Func<Task<string?>>> AkkaDiscovery()
    {
        var config = ConfigurationFactory.ParseString($"path = {Registry}, connect-string = \"{address}\"");
        var discovery = new ZabServiceDiscovery((ExtendedActorSystem)system, config);
        return Task.FromResult(async Task<string?> () =>
            (await discovery.Lookup(new Lookup("orders"), Hang.Limit)).Addresses.SingleOrDefault()?.Host);
    }

    public Task<Func<Task<string?>>> SingletonProxyFeed()
    {
        SingletonProxy.FeedAsync(_sessions, Service, NoLogger.Instance, StartRecipient(), _stop.Token).Forget();
        return Latest();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var cleanup in _cleanups) await cleanup();
        await _sessions.DisposeAsync();
        _stop.Dispose();
    }

    private static byte[] Document(string host) =>
        ZabServiceRegistry.Write(new ServiceInstance(Name, new Uri($"http://{host}:80")));

    private static string Text(byte[]? data) => Encoding.UTF8.GetString(data ?? []);

    private static Func<Task<string?>> Show(Func<string?> state) => () => Task.FromResult(state());

    private Task<Func<Task<string?>>> Latest() => Task.FromResult(() => _latest);

    private async Task<bool> ShowsAsync(string text)
    {
        var failure = await Record.ExceptionAsync(() => Poll.UntilAsync(
            async () => (await _show())?.Contains(text, StringComparison.Ordinal) == true, Hang.Limit, intervalMs: 50));
        return failure is ZabException ? throw failure : failure is null;
    }

    private Task<Func<Task<string?>>> Read<T>(IAsyncEnumerable<T> states, Func<T, string?> show)
    {
        ReadAsync().Forget();
        return Latest();

        async Task ReadAsync()
        {
            try
            {
                await foreach (var state in states.WithCancellation(_stop.Token))
                    _latest = Task.FromResult(show(state));
            }
            catch (ZabException e)
            {
                _latest = Task.FromException<string?>(e);
            }
        }
    }

    private Task<Func<Task<string?>>> Tell(Func<IActorRef, object> request)
    {
        var (front, follower) = (ZabClientActor.Start(system, _sessions), StartRecipient());
        _cleanups.Push(async () => await front.GracefulStop(Hang.Limit));
        front.Tell(request(follower), follower);
        return Latest();
    }

    private IActorRef StartRecipient() => system.ActorOf(Props.Create(() => new Recipient(this)));

    private async Task<Func<Task<string?>>> ConfigureAsync(string path, ZabConfigurationFormat format, string key)
    {
        var builder = new ConfigurationBuilder().AddZab(options =>
        {
            options.ConnectionString = address;
            options.Path = path;
            options.Format = format;
            options.LoadTimeout = Hang.Limit;
        });
        var configuration = await Task.Factory.StartNew(
            builder.Build, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _stop.Token.Register(((IDisposable)configuration).Dispose);
        return Show(() => configuration[key]);
    }

    private sealed class Recipient(FollowerCase run) : UntypedActor
    {
        protected override void OnReceive(object message) => run._latest = message switch
        {
            FollowedState state => Task.FromResult<string?>(Text(state.Data)),
            FollowedLeader or SingletonProxy.Elected => Task.FromResult(message.ToString()),
            Status.Failure failure => Task.FromException<string?>(failure.Cause),
            _ => run._latest,
        };
    }
}
