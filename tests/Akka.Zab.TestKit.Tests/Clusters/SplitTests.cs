using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>A test splits hosts that all reach the servers.</summary>
[Trait("Tier", "System")]
public sealed class SplitTests() : ActorTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    [Theory]
    [InlineData(new[] { 0 })]
    [InlineData(new[] { 1, 2 })]
    public async Task The_larger_side_takes_over_without_an_overlap(int[] side)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble) { Backlog = 20 };
        await app.StartThreeAsync();

        await ensemble.SplitAsync(side.Select(host => app[host]));

        await ensemble.WaitForClusterAsync();
        Assert.True(app.SystemOf(0).WhenTerminated.IsCompleted);
        Assert.Equal(2, Cluster.Cluster.Get(app.SystemOf(1)).State.Members.Count);
        Assert.DoesNotContain(0, await app.AskAllAsync(2));
        Assert.Empty(app.Instances.Overlaps);
    }

    [Fact]
    public async Task The_named_side_loses_a_tie_and_a_probe_reaches_the_other_by_its_usual_address()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble);
        await app.StartAsync();
        await app.StartAsync();
        await ensemble.WaitForClusterAsync();

        await ensemble.SplitAsync([app[0]]);

        await ensemble.WaitForClusterAsync();
        Assert.True(app.SystemOf(0).WhenTerminated.IsCompleted);
        Assert.Equal(1, await app.AskAsync(1, Application.Leased));
        var port = Cluster.Cluster.Get(app.SystemOf(1)).SelfAddress.Port;
        var probe = CreateTestProbe();
        Sys.ActorSelection($"akka.tcp://orders@127.0.0.1:{port}/user/leased-proxy").Tell("where", probe);
        await probe.ExpectMsgAsync(1);
    }

    [Fact]
    public async Task Hosts_that_cannot_be_split_are_refused()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var foreign = new ServiceCollection().BuildServiceProvider();
        await using var local = new ServiceCollection().UseTestEnsemble(ensemble).BuildServiceProvider();

        await Assert.ThrowsAsync<ArgumentException>("hosts", () => ensemble.SplitAsync([]));
        await Assert.ThrowsAsync<ArgumentException>("hosts", () => ensemble.SplitAsync([local]));
        await Assert.ThrowsAsync<ArgumentException>(() => ensemble.SplitAsync([foreign]));
        await Assert.ThrowsAsync<ArgumentException>(() => ensemble.CrashAsync(foreign));
        await Assert.ThrowsAsync<ArgumentException>(() => ensemble.IsolateAsync(foreign));
    }
}
