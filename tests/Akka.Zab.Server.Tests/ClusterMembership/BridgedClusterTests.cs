using Akka.Cluster;
using Akka.Hosting;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// Nodes that are cut off from each other, and all reach the server. The lone node takes no part in evictions, so all
/// run Akka's resolver, with its own times.
/// </summary>
[Trait("Tier", "System")]
public sealed class BridgedClusterTests
{
    [Theory, InlineData("keep-majority", 3, 0), InlineData("keep-majority", 2, 1), InlineData("lease-majority", 3, 2)]
    public async Task The_side_that_keep_majority_would_keep_survives(string strategy, int count, int loser)
    {
        var port = FreePorts.One();
        var resolver = $$"""
            akka.cluster.split-brain-resolver {
              active-strategy = {{strategy}}
              lease-majority.lease-implementation = akka.zab-lease
            }
            """;
        await using var server = await InProcessServer.StartAsync(
            1, [port], $"akka.zab.system-name = orders\n{FixtureSettings.ClusterNode}\n{resolver}");
        List<HostedApplication> nodes = [];
        try
        {
            foreach (var own in FreePorts.Of(count).Order())
            {
                var after = nodes.Count == loser ? HostedApplication.WithoutEvictions : "";
                nodes.Add(await HostedApplication.StartAsync(
                    akka => akka.AddHocon($"{ScriptedDetector.Hocon}\n{resolver}", HoconAddMode.Prepend)
                        .WithZabSeedNodes($"127.0.0.1:{port}").AddHocon(after, HoconAddMode.Prepend),
                    own));
            }
            await Task.WhenAll(nodes.Select(node => node.HasNodesAsync(count + 1)));
            var (lone, others) = (nodes[loser], nodes.FindAll(node => node != nodes[loser]));

            foreach (var other in others)
            {
                ScriptedDetector.Miss(lone, other);
                ScriptedDetector.Miss(other, lone);
            }

            await HostedApplication.UntilAsync(() => lone.Node.IsTerminated);
            await HostedApplication.UntilAsync(() => others.TrueForAll(node => node.Node.IsTerminated
                || node.Node.State.Members.All(member => member.Address != lone.Node.SelfAddress)));
            // A node that was downed may keep its last state, in which it is up.
            Assert.All(others, static node => Assert.False(node.Node.IsTerminated, node.Log));
            Assert.All(others, static node => Assert.Equal(MemberStatus.Up, node.Node.SelfMember.Status));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        }
    }
}
