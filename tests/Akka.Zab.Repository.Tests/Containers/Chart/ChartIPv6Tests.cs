namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>The chart in a cluster whose pods have only IPv6 addresses.</summary>
[Trait("Tier", "System"), Collection(nameof(ImageCollection))]
public sealed class ChartIPv6Tests(UnpackedImage image) : ClusterTest(image, isIPv6: true)
{
    [OptInFact(ImageTests.Switch)]
    public async Task The_pods_get_ready_replicate_and_back_up_a_tree_with_ACLs()
    {
        await using var pods = new PodEmulator(Cluster, Host);

        await Cluster.RunAsync($"{Install} --wait; {Zab} create /state good");

        Assert.Contains(':', Host.AddNetwork("zab-0.zab.default.svc"));
        await ServesAsync("good");
        await Cluster.UntilAsync($"{Zab} status --can-stop 1");
        await Cluster.RunAsync($"{Zab} create /orders closed --acl x509:CN=app:cdrwa");
        await Cluster.RunAsync($"{Zab} backup /backups/manual.backup");
        await Cluster.UntilAsync($"{Zab} verify /backups");
    }
}
