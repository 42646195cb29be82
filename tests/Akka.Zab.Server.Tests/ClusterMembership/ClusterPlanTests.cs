using Akka.Actor;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>How a server's settings configure its actor system and its cluster membership.</summary>
public sealed class ClusterPlanTests : IDisposable
{
    private const string Three = """
        akka.zab {
          server-id = 2
          members = [
            { id = 1, address = "akka.tcp://zab@127.0.0.1:4051" }
            { id = 2, address = "akka.tcp://zab@127.0.0.1:4052" }
            { id = 3, address = "akka.tcp://zab@127.0.0.1:4053" }
          ]
        }
        """;

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("", false)]
    [InlineData("akka.remote.dot-netty.tcp.ssl.certificate.path = \"here.pfx\"", false)]
    [InlineData("akka.remote.dot-netty.tcp.port = 4051", true)]
    [InlineData("akka.remote.dot-netty.tcp.hostname = localhost", true)]
    [InlineData("akka.actor.provider = remote", true)]
    public void A_standalone_server_opens_a_remoting_port_only_if_one_is_configured(string more, bool opens) =>
        Assert.Equal(opens, FolderOfFiles.Read(_files.Write("zab.conf", $"akka.zab.client-port.port = 2182\n{more}")).HasRemoting);

    [Theory]
    [InlineData("", 1000)]
    [InlineData("akka.zab.system-name = orders", 250)]
    [InlineData("akka.zab.system-name = orders, akka.cluster.leader-actions-interval = 2s", 2000)]
    public void Only_a_seed_node_leads_its_cluster_more_often_than_akka(string more, int milliseconds)
    {
        var config = FolderOfFiles.Read(_files.Write("zab.conf", $"{Three}\n{more}")).Config;

        Assert.Equal(
            milliseconds,
            config.GetTimeSpan("akka.cluster.leader-actions-interval", TimeSpan.FromSeconds(1)).TotalMilliseconds);
    }

    [Theory]
    [InlineData("", 10)]
    [InlineData("akka.zab { tick-time = 100ms }", 3)]
    [InlineData("akka.zab { tick-time = 4s, sync-limit = 100 }", 400)]
    [InlineData("akka.cluster.failure-detector.acceptable-heartbeat-pause = 7s", 7)]
    public void The_failure_detectors_do_not_fire_before_that_of_the_ensemble(string more, int seconds)
    {
        var config = FolderOfFiles.Read(_files.Write("zab.conf", $"{Three}\n{more}")).Config;
        Assert.Equal(TimeSpan.FromSeconds(seconds), config.GetTimeSpan("akka.cluster.failure-detector.acceptable-heartbeat-pause"));
        Assert.True(
            config.GetTimeSpan("akka.remote.transport-failure-detector.acceptable-heartbeat-pause")
            >= TimeSpan.FromSeconds(seconds));
    }

    [Theory]
    [InlineData("", 3, true)]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://zab@127.0.0.1:5000\", \"akka.tcp://zab@127.0.0.1:4051\"]", 2, false)]
    [InlineData("akka.cluster.seed-nodes = []", 0, false)]
    public void The_ensemble_bootstraps_the_cluster_unless_an_application_does(string more, int seeds, bool bootstraps)
    {
        var plan = ClusterPlan.Of(FolderOfFiles.Read(_files.Write("zab.conf", $"{Three}\n{more}")));
        Assert.Equal((seeds, bootstraps), (plan.Seeds.Length, plan.Bootstraps));
        Assert.Empty(plan.Config.GetStringList("akka.cluster.seed-nodes"));
    }

    [Theory]
    [InlineData("", "", "/leases")]
    [InlineData("akka.zab-lease", "akka.zab-lease.path = /held", "/held")]
    [InlineData("mine", "mine { lease-class = \"Akka.Zab.Client.Coordination.ZabLease\", path = /mine }", "/mine")]
    public void Lease_majority_uses_the_ensembles_lease_by_default(string lease, string more, string path)
    {
        var config = WithLease(lease, more).Config;
        var section = config.GetString("akka.cluster.split-brain-resolver.lease-majority.lease-implementation");
        Assert.StartsWith("Akka.Zab.Client.Coordination.ZabLease", config.GetString($"{section}.lease-class"));
        Assert.Equal(path, config.GetString($"{section}.path"));
    }

    private ClusterPlan WithLease(string lease, string more) =>
        ClusterPlan.Of(FolderOfFiles.Read(_files.Write("zab.conf", $"""
            {Three}
            akka.cluster.split-brain-resolver.active-strategy = lease-majority
            akka.cluster.split-brain-resolver.lease-majority.lease-implementation = "{lease}"
            {more}
            """)));

    [Theory]
    [InlineData("", "akka.actor.internal-dispatcher")]
    [InlineData("akka.cluster.use-dispatcher = akka.actor.default-dispatcher", "akka.actor.default-dispatcher")]
    public async Task The_actors_of_the_cluster_run_on_its_dispatcher(string more, string dispatcher)
    {
        var file = _files.Write("zab.conf", $$"""
            akka.zab.client-port.port = 0
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            {{more}}
            """);
        var system = ActorSystem.Create("zab", ClusterPlan.Of(FolderOfFiles.Read(file)).Config);
        try
        {
            var isUp = new TaskCompletionSource();
            var cluster = Cluster.Cluster.Get(system);
            cluster.RegisterOnMemberUp(isUp.SetResult);
            cluster.Join(cluster.SelfAddress);
            await isUp.Task.WaitAsync(Hang.Limit);

            foreach (var path in (string[])["cluster/core/daemon", "cluster/heartbeatReceiver", "remote-watcher"])
            {
                var actor = (ActorRefWithCell)await system.ActorSelection($"/system/{path}").ResolveOne(Hang.Limit);
                Assert.Equal(dispatcher, actor.Underlying.Props.Dispatcher);
            }
        }
        finally
        {
            await system.Terminate();
        }
    }
}
