using Akka.Actor;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Jute;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>The rows of <see cref="RetryTableTests"/>. Each returns when its API has passed the refusal.</summary>
internal sealed class RetryCase(OneServer server, RefusingRelay relay, string chroot) : IAsyncDisposable
{
    private static readonly OpCode[] Creates = [OpCode.Create, OpCode.Create2];

    private readonly ZabSessions _sessions = new(token => ZabClient.ConnectAsync(relay.Address + chroot, null, token));
    private readonly TaskCompletionSource _working = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<IActorRef> _actors = [];

    private string Address => relay.Address + chroot;

    public async Task ElectionOfClientAsync() => await LeadAsync(new(await _sessions.GetAsync(), "/x", "a"));

    public Task ElectionOfSessionsAsync() => LeadAsync(new(_sessions, "/x", "a"));

    public Task JoinElectionAsync() => ClaimAsync(owner => ClientActor().Tell(new JoinElection("/x", owner), owner));

    public Task AcquireLockAsync() => ClaimAsync(owner => ClientActor().Tell(new AcquireLock("/x", owner), owner));

    public Task PartitionsAsync()
    {
        relay.Refuse(Creates);
        return UntilWorkingAsync(
            token => new ZabPartitions(_sessions, "/x", "a", 1).RunAsync((_, _, stop) => WorkAsync(stop), token));
    }

    public async Task PresenceAsync()
    {
        relay.Refuse(Creates);
        await using var presence = new ZabPresence(_sessions, "/x/a");
        await presence.ReadStatesAsync().FirstAsync(static state => state.IsThere);
    }

    public async Task LeaderServiceAsync()
    {
        relay.RefuseListingOfLock();
        var builder = OneServer.Builder();
        builder.Services.AddSingleton(this).AddZabClient(Address);
        builder.Services.AddLeaderService<Leader>("/x");
        using var host = builder.Build();
        await host.StartAsync();
        await _working.Task;
        await host.StopAsync();
    }

    public async Task WatchOfSessionsAsync()
    {
        await foreach (var state in _sessions.WatchDataAsync("/x"))
        {
            if (state.Exists) return;
            await ChangeAsync();
        }
        Assert.Fail("The stream has ended.");
    }

    public async Task CacheOfClientAsync() => await FollowAsync(new SessionSource(await _sessions.GetAsync()));

    public Task CacheOfSessionsAsync() => FollowAsync(new SessionSource(_sessions));

    public async Task DiscoveryAsync()
    {
        relay.RefuseListingOfService();
        var config = ConfigurationFactory.ParseString($"path = /x, connect-string = \"{Address}\"");
        var discovery = new ZabServiceDiscovery((ExtendedActorSystem)server.System, config);
        await discovery.Lookup(new Lookup("a"), Hang.Limit);
    }

    public async Task ChangeFeedAsync()
    {
        relay.Refuse(OpCode.ResumeWatch);
        using var materializer = ActorMaterializer.Create(server.System);
        await ZabSource.Changes(server.System, Address, "/x").To(Sink.Ignore<WatchEvent>()).Run(materializer);
    }

    public async Task ReleaseLockAsync() =>
        await ReleaseAsync(await new ZabMutex(await _sessions.GetAsync(), "/x").AcquireAsync());

    public async Task ReleaseNameAsync() =>
        await ReleaseAsync(await new ZabGroup(await _sessions.GetAsync(), "/x").JoinAsync("a", []));

    public async ValueTask DisposeAsync()
    {
        foreach (var actor in _actors) await actor.GracefulStop(Hang.Limit);
        await _sessions.DisposeAsync();
    }

    private Task LeadAsync(ZabElection election)
    {
        relay.RefuseListingOfLock();
        return UntilWorkingAsync(token => election.RunWhileLeadingAsync((_, stop) => WorkAsync(stop), token));
    }

    private Task WorkAsync(CancellationToken stop)
    {
        _working.TrySetResult();
        return Task.Delay(Timeout.Infinite, stop);
    }

    private async Task UntilWorkingAsync(Func<CancellationToken, Task> run)
    {
        using var stop = new CancellationTokenSource();
        var running = run(stop.Token);
        await await Task.WhenAny(running, _working.Task);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private IActorRef ClientActor()
    {
        _actors.Add(ZabClientActor.Start(server.System, _sessions));
        return _actors[^1];
    }

    private Task ClaimAsync(Action<IActorRef> start)
    {
        relay.RefuseListingOfLock();
        _actors.Add(server.System.ActorOf(Props.Create(() => new Owner(_working))));
        start(_actors[^1]);
        return _working.Task;
    }

    private async Task FollowAsync(SessionSource source)
    {
        await foreach (var changes in source.WatchSubtreeAsync("/x", CancellationToken.None))
        {
            if (changes.Count > 0) return;
            await ChangeAsync();
        }
        Assert.Fail("The stream has ended.");
    }

    private async Task ChangeAsync()
    {
        relay.Refuse(OpCode.GetData, OpCode.MultiRead, OpCode.PinnedRead);
        await using var other = await ZabClient.ConnectAsync(server.Address + chroot);
        await other.CreateAsync("/x", []);
    }

    private async Task ReleaseAsync(Hold hold)
    {
        relay.Refuse(OpCode.Delete, OpCode.Multi);
        await hold.DisposeAsync();
        await using var other = await ZabClient.ConnectAsync(server.Address + chroot);
        await other.WatchDataAsync(hold.Path).FirstAsync(static znode => !znode.Exists);
    }

    private sealed class Leader(RetryCase run) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => run.WorkAsync(stoppingToken);
    }

    private sealed class Owner(TaskCompletionSource outcome) : UntypedActor
    {
        protected override void OnReceive(object message) => _ = message switch
        {
            BecomeLeader or LockAcquired => outcome.TrySetResult(),
            LeadershipOver { Error: { } error } => outcome.TrySetException(ZabException.For(error)),
            Status.Failure failure => outcome.TrySetException(failure.Cause),
            _ => false,
        };
    }
}
