using Akka.Actor;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>A test cuts one of three hosts off from the others and from the servers.</summary>
[Trait("Tier", "System")]
public sealed class IsolationTests
{
    [Theory]
    [InlineData("Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote")]
    [InlineData("Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client")]
    public async Task Its_work_moves_without_an_overlap_and_it_ends_after_the_healing(string transport)
    {
        var hocon = $"akka.remote.dot-netty.tcp.transport-class = \"{transport}\"";
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Backlog = 20,
            Configure = akka => akka.AddHocon(hocon, HoconAddMode.Prepend),
        };
        await app.StartThreeAsync();

        await ensemble.IsolateAsync(app[0]);

        Assert.DoesNotContain(0, Application.Names.Select(name => app.Instances[name]?.Host));
        await ensemble.WaitForClusterAsync();
        Assert.DoesNotContain(0, await app.AskAllAsync(2));
        Assert.False(app.SystemOf(0).WhenTerminated.IsCompleted);

        ensemble.Heal();

        await ensemble.WaitForClusterAsync();
        Assert.True(app.SystemOf(0).WhenTerminated.IsCompleted);
        Assert.DoesNotContain(0, await app.AskAllAsync(1));
        Assert.Empty(app.Instances.Overlaps);
    }

    [Fact]
    public async Task It_stays_a_member_if_it_is_healed_before_its_eviction()
    {
        const string Patient = "akka.cluster.split-brain-resolver.stable-after = 10h";
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Configure = static akka => akka.AddHocon(Patient, HoconAddMode.Prepend),
        };
        await app.StartThreeAsync();
        var token = app.Instances[Application.Leased]!.Token;
        await ensemble.IsolateAsync(app[0]);
        var observer = Cluster.Cluster.Get(app.SystemOf(1));
        await Poll.UntilAsync(() => observer.State.Unreachable.Count == 1, Hang.Limit);

        ensemble.Heal();

        await ensemble.WaitForClusterAsync();
        Assert.Equal(3, observer.State.Members.Count);
        await app.AskAllAsync(2);
        Assert.True(app.Instances[Application.Leased] is { Host: 0 } again && again.Token > token);
        Assert.Empty(app.Instances.Overlaps);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_sessions_outlast_a_running_handler(bool crashes)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble);
        await app.StartThreeAsync();
        var zab = await ensemble.ConnectAsync();
        var own = await app[0].GetRequiredService<IZabClientProvider>().GetAsync();
        await own.CreateAsync("/alive", [], new CreateOptions { Mode = CreateMode.Ephemeral });
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously), released = new();
        app.Find(0, Application.Fenced).Tell(() =>
        {
            entered.SetResult();
            released.Task.Wait(Hang.Limit);
        });
        await entered.Task.WaitAsync(Hang.Limit);

        var fault = crashes ? ensemble.CrashAsync(app[0]) : ensemble.IsolateAsync(app[0]);

        await Poll.UntilAsync(() => own.State != ConnectionState.Connected, Hang.Limit);
        // An early expiry would take one write, and so precede these.
        for (var write = 0; write < 20; write++) await zab.CreateAsync($"/{write}", []);
        var wasAlive = await zab.ExistsAsync("/alive") is not null;
        released.SetResult();
        await fault;
        Assert.True(wasAlive);
        Assert.Null(await zab.ExistsAsync("/alive"));
        await ensemble.WaitForClusterAsync();
        Assert.NotEqual(0, await app.AskAsync(1, Application.Fenced));
        Assert.Empty(app.Instances.Overlaps);
    }
}
