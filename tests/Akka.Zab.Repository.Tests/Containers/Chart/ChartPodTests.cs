using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>The commands of the manual and of Helm's notes, on emulated pods.</summary>
[Trait("Tier", "System"), Collection(nameof(ImageCollection))]
public sealed class ChartPodTests(UnpackedImage image) : ClusterTest(image)
{
    private const string FirstPods = "kubectl get pod zab-0 zab-1 zab-2 -o jsonpath='{.items[*].metadata.uid}'";

    [OptInFact(ImageTests.Switch)]
    public async Task An_application_keeps_working_through_a_rollout_growth_and_a_restore()
    {
        await using var pods = new PodEmulator(Cluster, Host);
        Set("seedNodesFor", "orders");
        var notes = await FollowAsync("Install", 1);
        Assert.Contains(ChartPage.Block("Install", 2), notes.Replace("  kubectl -n default", "kubectl"));
        Assert.Contains("Zab__ConnectionString=zab-client.default.svc:2281/orders\n  Zab__Tls=true", notes);
        await FollowNotesAsync(notes);
        await using var application = ChartApplication.Start(
            Host, await SaveAsync("zab-client-orders"), Find(notes, @"connect to (\S+),") + "/orders",
            Find(notes, @"seed nodes of orders are (\S+)\."));
        var first = await application.WorksAsync(servers: 3);

        Set("plaintext", "true");
        await FollowAsync("Change the image");
        await application.WorksAsync(servers: 3);
        await Cluster.RefusesAsync(
            "kubectl exec zab-0 -- env -u ZAB_CA -u ZAB_CERT -u ZAB_KEY ./zab create /open "
            + "--servers zab-client.default.svc:2181", "The ACL does not permit it");

        var before = await Cluster.RunAsync(FirstPods);
        Set("replicas", "5");
        Assert.Contains(Find(ChartPage.Block("Grow"), "(members add .*)"), await FollowAsync("Grow"));
        await application.WorksAsync(servers: 5);
        await Cluster.RunAsync($"{Zab} lead --to 5");
        await Cluster.UntilAsync(ChartPage.Block("Change the image", 1));
        Set("replicas", "3");
        Assert.Contains("members remove 4 5", await FollowAsync("Shrink"));
        await RenewAsync();
        var last = await application.WorksAsync(servers: 3);

        Assert.Equal(before, await Cluster.RunAsync(FirstPods));
        Assert.Equal((first.Session, 0), (last.Session, last.Failures));
        Assert.True(int.Parse(await Cluster.RunAsync($"{Zab} ls /orders | wc -l")) >= last.Writes);

        var point = Find(await Cluster.RunAsync($"{Zab} create /state good; {Zab} stat /state"), @"(0x\w+)");
        await Cluster.RunAsync($"{Zab} set /state bad");
        await FollowAsync("Choose the backup");
        await Cluster.RunAsync(ChartPage.Block("Restore").Replace("14:05Z", point));
        await ServesAsync("good");
        Assert.NotEqual(first.Session, (await application.WorksAsync(servers: 3)).Session);
    }

    [OptInFact(ImageTests.Switch)]
    public async Task Nothing_brings_old_or_empty_data_back_during_or_after_a_restore()
    {
        await using var pods = new PodEmulator(Cluster, Host);
        await Cluster.RunAsync($"{Install} --wait; {Zab} create /state good");
        await FollowAsync("Keep a backup");
        await Cluster.RunAsync($"{Zab} set /state bad");
        // A truncated download must leave the copy that is restored below.
        await Cluster.RefusesAsync(ChartPage.Block("Keep a backup").Replace("cat /tmp", "head -c 100 /tmp"), "");
        var restore = ChartPage.Block("Restore").Replace("/backups --at 14:05Z", "/backups/zab.backup");
        await Cluster.RefusesAsync("kubectl exec zab-1 -- sh /etc/zab/replace-data --empty", "still runs");

        await Cluster.RefusesAsync(restore.Replace("from=zab-0", "from=zab-1"), "does not exist");
        await FollowAsync("Seed nodes");
        await Cluster.RefusesAsync(ChartPage.Block("Keep a backup"), "No server answered");
        Set("seedNodesFor", "orders");
        await FollowAsync("Seed nodes", 1);
        await ServesAsync("bad");

        // The steps end right after the backup is restored, and a rollback follows.
        await FollowAsync("Choose the backup", 1);
        await Cluster.RunAsync(restore.Replace("--finish &&", "--finish && exit &&"));
        await Cluster.RunAsync("helm rollback zab 1; kubectl delete pod -l app=zab");
        await ServesAsync("good");
        await Cluster.RunAsync($"{Zab} set /state newer");
        const string BackupClaim = "kubectl get pvc backups-zab-1 -o jsonpath='{.metadata.uid}'";
        var lostClaim = await Cluster.RunAsync(BackupClaim);
        await FollowAsync("Replace a lost volume");
        await ServesAsync("newer");
        await FollowAsync("Replace a lost volume", 1);
        await ServesAsync("newer");
        Assert.NotEqual(lostClaim, await Cluster.RunAsync(BackupClaim));
        await FollowAsync("Uninstall");
        await Cluster.RunAsync("helm install zab hocon/chart --set image=other");
        await ServesAsync("newer");

        // All pods are emptied by mistake.
        Set("seedNodesFor", "''");
        await FollowAsync("Seed nodes");
        await Cluster.RunAsync("for n in 0 1 2; do kubectl exec zab-$n -- sh /etc/zab/replace-data --empty; done");
        await FollowAsync("Seed nodes", 1);
        await Cluster.UntilAsync($"({Zab} status 2>&1 || true) | grep 'no leader.*1, 2 and 3 have lost data'");

        await FollowAsync("Seed nodes");
        var old = await Cluster.RunAsync("kubectl exec zab-0 -- sh -c 'ls -dt /data/old.* | head -n 1'");
        await Cluster.RunAsync(restore.Replace("/backups/zab.backup", $"{old.Trim()}/history"));
        await ServesAsync("newer");
    }

    [OptInFact(ImageTests.Switch)]
    public async Task A_second_release_and_a_copy_in_another_namespace_stay_apart()
    {
        await using var pods = new PodEmulator(Cluster, Host);
        await Cluster.RunAsync($"{Install} --wait; {Zab} create /state original");
        await Cluster.RunAsync("helm install zab-zab hocon/chart -f values.yaml --wait");
        Assert.DoesNotContain("state", await Cluster.RunAsync("kubectl exec zab-zab-zab-0 -- ./zab ls /"));
        await Cluster.RunAsync("helm uninstall zab-zab");

        // The copy has the same secret and CA, and the chart issues certificates for its names.
        await Cluster.RunAsync($$"""
            kubectl create namespace drill
            kubectl get secret zab zab-ca -o yaml | sed 's/namespace: default/namespace: drill/' | kubectl create -f -
            {{Install}} -n drill --set stopped=true --wait
            for pod in zab-0 zab-1 zab-2; do
              kubectl exec $pod -- sh -c 'cd /data; tar -c high-water-mark *.db*' |
                kubectl -n drill exec -i $pod -- tar -xC /data
            done
            {{Upgrade}} -n drill --set secrets=existing
            kubectl -n drill delete pod -l app=zab
            """);
        await ServesAsync("original", "drill");
        await Cluster.RunAsync("kubectl -n drill exec zab-0 -- ./zab set /state copy");

        await ServesAsync("original");
        Assert.Contains("does not contact zab-1.zab.default.svc", Host.Logs);
    }

    private static string Find(string text, string pattern) => Regex.Matches(text, pattern)[0].Groups[1].Value;

    /// <summary>Closes the root, and logs in to the HTTP port as the superuser and as Prometheus.</summary>
    private async Task FollowNotesAsync(string notes)
    {
        var printed = "";
        foreach (Match command in Regex.Matches(notes, "(?m)^  kubectl (?!.*port-forward).*"))
            printed = await Cluster.RunAsync(command.Value);
        var folder = await SaveAsync("zab-client-prometheus");
        var get = $"curl -fsS --cacert {folder}/ca.crt --connect-to ::{Host.AddNetwork("zab-0.zab.default.svc")}:";
        await Cluster.RunAsync($"{get} --user admin:{printed} https://localhost:8080/znodes/orders");
        await Cluster.RefusesAsync($"{get} --user admin: https://localhost:8080/znodes/orders", "401");
        await Cluster.RunAsync($"{get} --cert {folder}/tls-combined.pem https://zab-client:8080/metrics");
    }

    private async Task RenewAsync()
    {
        var file = Path.Combine(await SaveAsync("zab-tls"), "tls.crt");
        var old = await File.ReadAllTextAsync(file);
        await FollowAsync("Renew");
        await SaveAsync("zab-tls");
        Assert.NotEqual(old, await File.ReadAllTextAsync(file));
        await Cluster.UntilAsync(
            $"openssl s_client {Host.AddNetwork("zab-0.zab.default.svc")}:8080 | openssl x509 | diff - {file}");
    }
}
