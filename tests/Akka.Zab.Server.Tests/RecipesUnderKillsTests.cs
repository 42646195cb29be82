using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Server.Tests;

/// <summary>The recipes on three real servers of which one after the other is killed or stopped, over both protocols.</summary>
[Trait("Tier", "System")]
public class RecipesUnderKillsTests(ServerProcesses shared) : IClassFixture<ServerProcesses>
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(120);

    /// <summary>What the lock protects: it refuses a token that is not higher than the last.</summary>
    sealed class FencedResource
    {
        readonly Lock _lock = new();
        readonly List<(int Uses, TaskCompletionSource Done)> _waiting = [];
        long _token;
        int _uses;

        /// <summary>The znode of its lock.</summary>
        public string Lock { get; } = $"/locks/{Guid.NewGuid()}";

        public int Refused { get; private set; }

        public void Use(long token)
        {
            lock (_lock)
            {
                if (token <= _token)
                {
                    Refused++;
                    return;
                }
                _token = token;
                _uses++;
                foreach (var (uses, done) in _waiting)
                    if (_uses >= uses) done.TrySetResult();
            }
        }

        public Task UsedAgainAsync(int times)
        {
            lock (_lock)
            {
                var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _waiting.Add((_uses + times, done));
                return done.Task.WaitAsync(_patience);
            }
        }
    }

    [Fact]
    public Task A_mutex_goes_on_from_holder_to_holder_while_servers_are_killed() =>
        ContendAsync([(true, "mutex"), (false, "mutex")], TimeSpan.FromSeconds(20), mayExpire: false, async (servers, uses) =>
        {
            for (var round = 0; round < 3; round++)
            {
                var victim = round == 1 ? (await servers.LeaderAsync() % 3) + 1 : await servers.LeaderAsync();
                servers.Kill(victim);
                await uses(20);
                await servers.ServeAgainAsync(victim);
            }
        });

    /// <summary>Whose server is stopped, its connection open, has to find another before its session is over.</summary>
    [Theory]
    [InlineData(true, "mutex", "election")]
    [InlineData(false, "semaphore", "shared-lock")]
    public Task What_is_held_goes_on_from_holder_to_holder_while_servers_are_stopped_for_longer_than_a_session(
        bool leaderIsStopped, string overTheWire, string overAkka)
    {
        var timeout = TimeSpan.FromSeconds(5);
        return ContendAsync([(true, overTheWire), (false, overAkka)], timeout, mayExpire: true, async (servers, uses) =>
        {
            var leader = await servers.LeaderAsync();
            var victim = servers.ProcessOf(leaderIsStopped ? leader : (leader % 3) + 1);
            ZabProcess.Signal(victim, "STOP");
            try
            {
                await Task.Delay(timeout * 1.5);
                await uses(20);
            }
            finally
            {
                ZabProcess.Signal(victim, "CONT");
            }
        });
    }

    /// <summary>Several contend for a resource over each of these ways, each with a resource of its own.</summary>
    /// <param name="ways">How they reach the servers, and by which recipe they take turns.</param>
    /// <param name="sessionTimeout">That of their sessions.</param>
    /// <param name="mayExpire">Whether a session may end.</param>
    /// <param name="trouble">What happens meanwhile; it can wait until every resource was used so many times more.</param>
    async Task ContendAsync(
        (bool OverTheWire, string Recipe)[] ways, TimeSpan sessionTimeout, bool mayExpire,
        Func<ServerProcesses, Func<int, Task>, Task> trouble)
    {
        var servers = await shared.SharedAsync();
        var system = ActorSystem.Create("application", ConfigurationFactory.ParseString(
            """
            akka.loglevel = ERROR
            akka.actor.provider = remote
            akka.remote.retry-gate-closed-for = 200ms
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """));
        var resources = ways.Select(_ => new FencedResource()).ToArray();
        using var stop = new CancellationTokenSource();
        var workers = ways.Zip(resources)
            .SelectMany(pair => Enumerable.Range(0, 4).Select(_ => WorkAsync(pair.First, pair.Second))).ToArray();
        await UsesAsync(40);
        await trouble(servers, UsesAsync);
        await UsesAsync(40);
        await stop.CancelAsync();
        foreach (var worker in workers) await worker.WaitAsync(_patience);
        Assert.All(resources, resource => Assert.Equal(0, resource.Refused));
        await system.Terminate();

        Task UsesAsync(int times) => Task.WhenAll(resources.Select(resource => resource.UsedAgainAsync(times)));

        async Task WorkAsync((bool OverTheWire, string Recipe) way, FencedResource resource)
        {
            var options = new ZabClientOptions { SessionTimeout = sessionTimeout };
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await using var zab = way.OverTheWire
                        ? await ZabClient.ConnectAsync(servers.Hosts, options, stop.Token)
                        : await ZabClient.ConnectAsync(system, servers.Addresses, options, stop.Token);
                    while (!stop.IsCancellationRequested)
                    {
                        await using var hold = await TakeAsync(zab, way.Recipe, resource.Lock, stop.Token);
                        // No more than the clock says: between this and the use there is nothing.
                        if (hold.IsHeld) resource.Use(hold.FencingToken);
                    }
                }
                catch (OperationCanceledException)
                {
                    // Done.
                }
                catch (ZabException) when (mayExpire)
                {
                    // The session is over, or no server has answered: once more, with a new one.
                }
            }
        }
    }

    static Task<Hold> TakeAsync(ZabClient zab, string recipe, string path, CancellationToken cancellation) => recipe switch
    {
        "shared-lock" => new ZabSharedLock(zab, path).AcquireExclusiveAsync(cancellation),
        "semaphore" => new ZabSemaphore(zab, path, 1).AcquireAsync(cancellation),
        "election" => new ZabElection(zab, path, "worker").LeadAsync(cancellation),
        _ => new ZabMutex(zab, path).AcquireAsync(cancellation),
    };
}
