using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Actors.Tests;

/// <summary>A host with an embedded member releases its leadership, registration and locks when it stops.</summary>
public sealed class CleanStopTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("zab-");

    public enum Stop
    {
        /// <summary>The host stops its services in the reverse order of their registration.</summary>
        Host,

        /// <summary>The actor system shuts down first, as it does when its own SIGTERM hook runs.</summary>
        ActorSystem,
    }

    public void Dispose() => _data.Delete(recursive: true);

    [Theory]
    [InlineData(true, true, Stop.Host)]
    [InlineData(true, false, Stop.Host)]
    [InlineData(true, true, Stop.ActorSystem)]
    [InlineData(false, false, Stop.Host)]
    [InlineData(false, true, Stop.ActorSystem)]
    public async Task A_standalone_member_restarts_with_nothing_held(bool usesAkkaHosting, bool isMemberFirst, Stop stop)
    {
        using (var host = Application(services => AddMember(services, usesAkkaHosting), isMemberFirst))
        {
            await host.StartAsync();
            await HoldAsync(host);
            await StopAsync(host, stop);
        }

        var builder = OneServer.Builder();
        AddMember(builder.Services, usesAkkaHosting);
        using var next = builder.Build();
        await next.StartAsync();
        await AssertNothingIsHeldAsync(next);
        await next.StopAsync();
    }

    [Fact]
    public Task One_of_three_members_leaves_nothing_held() => StopOneOfThreeAsync(hasShippedTimes: false);

    [Fact]
    [Trait("Tier", "System")]
    public Task The_shipped_timeouts_suffice_for_that_stop() => StopOneOfThreeAsync(hasShippedTimes: true);

    private async Task StopOneOfThreeAsync(bool hasShippedTimes)
    {
        var settings = hasShippedTimes ? "akka.loglevel = WARNING" : FixtureSettings.Member;
        var ports = FreePorts.Of(3);
        using var stopping = Application(services => AddMember(services, 3), isMemberFirst: false, hasShippedTimes);
        using IHost first = Other(1), second = Other(2);
        await Task.WhenAll(stopping.StartAsync(), first.StartAsync(), second.StartAsync());
        await HoldAsync(stopping);

        await StopAsync(stopping, Stop.Host);

        await AssertNothingIsHeldAsync(first);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());

        IHost Other(int id)
        {
            var builder = OneServer.Builder();
            AddMember(builder.Services, id);
            return builder.Build();
        }

        void AddMember(IServiceCollection services, int id) => services.AddAkka("orders", akka => akka
            .AddHocon(settings, HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", ports[id - 1])
            .WithZabMember(member =>
            {
                (member.ServerId, member.DataFolder) = (id, Path.Combine(_data.FullName, $"{id}"));
                for (var i = 1; i <= 3; i++) member.Members[i] = $"akka.tcp://orders@127.0.0.1:{ports[i - 1]}";
            }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Actors_have_the_hosts_session_until_they_have_stopped(bool usesAkkaHosting)
    {
        var builder = OneServer.Builder();
        AddMember(builder.Services, usesAkkaHosting);
        builder.Services.AddZabClient();
        using (var host = builder.Build())
        {
            await host.StartAsync();
            var clients = host.Services.GetRequiredService<IZabClientProvider>();
            var use = new ActorUse(UseKind.Hold, typeof(BecomeLeader), static (actor, tools) =>
            {
                var self = actor.Self;
                actor.ActorOf(ZabLeadership.Props(
                    tools.Sessions, tools.Path, term => Worker.Of(_ => self.Tell(term))));
            })
            {
                End = static tools => tools.Zab.CreateAsync("/saved", []),
            };
            var tools = new ActorTools(ActorRefs.Nobody, await clients.GetAsync(), clients.GetAsync, "/leader", 0);
            await new ContractActor(SystemOf(host), use, tools).BegunAsync();
            await host.StopAsync();
        }

        builder = OneServer.Builder();
        AddMember(builder.Services, usesAkkaHosting);
        using var next = builder.Build();
        await next.StartAsync();
        await AssertNothingIsHeldAsync(next);
        await using (var zab = await ZabClient.ConnectAsync(SystemOf(next)))
            Assert.NotNull(await zab.ExistsAsync("/saved"));
        await next.StopAsync();
    }

    [Fact]
    public async Task The_host_decides_when_the_actor_system_stops()
    {
        var builder = OneServer.Builder();
        AddMember(builder.Services, usesAkkaHosting: true);
        using var host = builder.Build();
        await host.StartAsync();
        Assert.False(SystemOf(host).Settings.Config.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook"));
        await host.StopAsync();
    }

    private void AddMember(IServiceCollection services, bool usesAkkaHosting)
    {
        var data = _data.FullName;
        if (usesAkkaHosting)
        {
            services.AddAkka("orders", akka => akka
                .AddHocon(FixtureSettings.Member, HoconAddMode.Prepend)
                .WithZabMember(member => member.DataFolder = data));
        }
        else
        {
            services.AddZabMember(FixtureSettings.MemberIn(data));
        }
    }

    private static IHost Application(
        Action<IServiceCollection> addMember, bool isMemberFirst, bool hasShippedTimes = false)
    {
        var builder = OneServer.Builder();
        if (isMemberFirst) addMember(builder.Services);
        builder.Services.AddZabClient(options =>
        {
            options.SessionTimeout = TimeSpan.FromSeconds(40);
            if (!hasShippedTimes) options.AttemptTimeout = TimeSpan.FromSeconds(20);
        });
        builder.Services.AddSingleton<Progress>().AddLeaderService<Billing>("/leaders/billing");
        builder.Services.AddZabServiceRegistration(
            static (_, instance) => (instance.Service, instance.Address) = ("orders", new Uri("http://127.0.0.1:1")));
        if (!isMemberFirst) addMember(builder.Services);
        return builder.Build();
    }

    private static async Task HoldAsync(IHost host)
    {
        await host.Services.GetRequiredService<Progress>().Leads.Task.WaitAsync(Hang.Limit);
        await host.Services.GetRequiredService<IZabLockProvider>().CreateLock("never released")
            .AcquireAsync(Hang.Limit);
        var registry = new ZabServiceRegistry(await host.Services.GetRequiredService<IZabClientProvider>().GetAsync(), "/services");
        await OneServer.UntilAsync(async () => (await registry.GetInstancesAsync("orders")).Any());
    }

    private static async Task StopAsync(IHost host, Stop stop)
    {
        var progress = host.Services.GetRequiredService<Progress>();
        if (stop == Stop.ActorSystem) await SystemOf(host).Terminate();
        await host.StopAsync();
        Assert.True(progress.StoppedAsLeader, "The leader service must stop before its leadership ends.");
    }

    private static async Task AssertNothingIsHeldAsync(IHost host)
    {
        await using var zab = await ZabClient.ConnectAsync(SystemOf(host));
        await zab.SyncAsync();
        Assert.Equal(0, (await Zab.Get(SystemOf(host)).StatusAsync()).Ephemerals);
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private sealed class Progress
    {
        public TaskCompletionSource Leads { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool StoppedAsLeader { get; set; }
    }

    private sealed class Billing(Progress progress, IZabClientProvider clients) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            progress.Leads.TrySetResult();
            return Task.CompletedTask;
        }

        public async Task StopAsync(CancellationToken cancellationToken) => progress.StoppedAsLeader =
            clients.Current is { } zab && (await zab.GetChildrenAsync("/leaders/billing")).Names.Any();
    }
}
