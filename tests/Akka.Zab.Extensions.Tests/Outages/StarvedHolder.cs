using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>
/// The program <c>starve SERVER EXECUTOR</c>: acquires every kind of hold in each of the groups <c>deleted</c> and
/// <c>cut</c>, then blocks its thread pool permanently. It answers each input line with the loss signals received so
/// far. EXECUTOR is Akka.Remote's executor.
/// </summary>
internal static class StarvedHolder
{
    public static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The signals of a group, in order.</summary>
    public static readonly string[] Signals =
    [
        "actor", "adapter", "check-lease", "child", "handle", "hold", "leadership", "lease-callback", "linked",
        "linked-handle", "stop", "stopping",
    ];

    private static readonly ConcurrentDictionary<string, Func<bool>> IsLost = new();

    public static void Run(string server, string executor)
    {
        var isOverAkka = server.StartsWith("akka.", StringComparison.Ordinal);
        var system = ActorSystem.Create("holder", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.stdout-loglevel = OFF
            akka.actor.provider = {{(isOverAkka ? "remote" : "local")}}
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.remote.default-remote-dispatcher.executor = {{executor}}
            pinned.type = PinnedDispatcher
            lease {
              lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
              {{(isOverAkka ? $"servers = [\"{server}\"]" : $"connect-string = \"{server}\"")}}
              session-timeout = {{SessionTimeout.TotalSeconds}}s
              lease-operation-timeout = 60s
            }
            """));
        foreach (var group in new[] { "deleted", "cut" })
        {
            var builder = OneServer.Builder();
            builder.Services.AddSingleton(system).AddSingleton(new Group(group)).AddZabDistributedLocks();
            builder.Services.AddLeaderService<Work>($"/{group}/service").AddZabClient(options =>
            {
                (options.SessionTimeout, options.LockPath) = (SessionTimeout, $"/{group}");
                if (isOverAkka) options.Servers = [server];
                else options.ConnectionString = server;
            });
            HoldAsync(builder.Build(), system, new Group(group)).GetAwaiter().GetResult();
        }
        OneServer.UntilAsync(() => IsLost.Count == 2 * Signals.Length).GetAwaiter().GetResult();
        var pool = new StarvedPool();
        while (Console.ReadLine() is not null)
        {
            var lost = IsLost.Where(static signal => signal.Value()).Select(static signal => signal.Key).Order(StringComparer.Ordinal);
            Console.WriteLine(pool.IsStarved ? string.Join(' ', lost) : "The pool is not starved.");
        }
    }

    private static async Task HoldAsync(IHost host, ActorSystem system, Group group)
    {
        await host.StartAsync();
        var zab = await host.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        var hold = await new ZabMutex(zab, $"/{group.Name}/hold").AcquireAsync();
        group.Add("hold", hold.Lost);
        group.Add("linked", CancellationTokenSource.CreateLinkedTokenSource(hold.Lost).Token);
        var handle = await host.Services.GetRequiredService<IZabLockProvider>().CreateLock("handle").AcquireAsync();
        group.Add("handle", handle.HandleLost);
        group.Add("linked-handle", CancellationTokenSource.CreateLinkedTokenSource(handle.HandleLost).Token);
        var adapter = await host.Services.GetRequiredService<IDistributedSemaphoreProvider>().CreateSemaphore("adapter", 1).AcquireAsync();
        group.Add("adapter", adapter.HandleLostToken);
        var lease = LeaseProvider.Get(system).GetLease(group.Name, "lease", "holder");
        var told = new CancellationTokenSource();
        await lease.Acquire(_ => told.Cancel());
        group.Add("lease-callback", told.Token);
        group.Add("check-lease", () => !lease.CheckLease());
        var stopped = new CancellationTokenSource();
        var child = Worker.Of(_ => group.Add("child", stopped.Token), stopped: stopped.Cancel);
        system.ActorOf(ZabLeadership.Props(_ => new(zab), $"/{group.Name}/child", _ => child));
        var leader = system.ActorOf(Props.Create(() => new Leader(group)).WithDispatcher("pinned"));
        ZabClientActor.Start(system, new ZabSessions(_ => Task.FromResult(zab)))
            .Tell(new JoinElection($"/{group.Name}/actor", leader), ActorRefs.NoSender);
    }

    private sealed record Group(string Name)
    {
        public void Add(string signal, Func<bool> isLost) => IsLost[$"{Name}:{signal}"] = isLost;

        public void Add(string signal, CancellationToken lost) => Add(signal, () => lost.IsCancellationRequested);
    }

    private sealed class Leader : ReceiveActor
    {
        private volatile bool _isLost;

        public Leader(Group group)
        {
            Receive<BecomeLeader>(_ => group.Add("actor", () => _isLost));
            Receive<LostLeadership>(_ => { _isLost = true; });
        }
    }

    private sealed class Work(Group group, ILeadership leadership) : BackgroundService
    {
        private volatile bool _isStopped;

        public override Task StopAsync(CancellationToken cancellationToken)
        {
            _isStopped = true;
            return Task.CompletedTask;
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            group.Add("leadership", leadership.Lost);
            group.Add("stopping", stoppingToken);
            group.Add("stop", () => _isStopped);
            return Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }
}
