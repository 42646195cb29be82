using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>Helm against a real API server. The pods are admitted, but do not run.</summary>
[Trait("Tier", "System"), Collection(nameof(ImageCollection))]
public sealed class ChartReleaseTests(UnpackedImage image) : ClusterTest(image)
{
    private const string Secrets = "kubectl get secrets -l owner!=helm -o jsonpath='{.items[*].data}'";
    private const string Forgetful = "zab hocon/chart --set image=other";

    [OptInFact(ImageTests.Switch)]
    public async Task Secrets_are_generated_once_and_never_replaced_silently()
    {
        Set("clients", "[orders, zab-client, localhost, '123', 'no']");
        Assert.Contains("new, empty ensemble", await Cluster.RunAsync(Install));
        await Cluster.UntilAsync("kubectl get pod zab-2");
        var first = await Cluster.RunAsync(Secrets);
        foreach (var client in (string[])["zab-client", "localhost", "123", "no"])
        {
            var file = Path.Combine(await SaveAsync($"zab-client-{client}"), "tls-combined.pem");
            using var certificate = X509Certificate2.CreateFromPemFile(file);
            // Java reads only PKCS #8.
            Assert.Equal("-----BEGIN PRIVATE KEY-----", File.ReadLines(file).First());
            Assert.Equal($"CN={client}", certificate.Subject);
            Assert.False(certificate.MatchesHostname("zab-client") || certificate.MatchesHostname("localhost"));
        }

        await Cluster.RunAsync($"{Upgrade} --set clients={{orders}}; helm rollback zab");
        await FollowAsync("Uninstall");
        Assert.Contains("existing data", await Cluster.RunAsync(Install));
        await Cluster.RefusesAsync($"{Upgrade} --set secrets=cert-manager", "cert-manager would replace");
        foreach (var secret in (string[])["zab", "zab-ca"])
        {
            await Cluster.RefusesAsync($"kubectl delete secret {secret}; {Upgrade}", $"secret {secret} is missing");
            await Cluster.RunAsync("helm rollback zab 1");
        }
        await Cluster.RunAsync(Upgrade);

        Assert.Equal(first, await Cluster.RunAsync(Secrets));
    }

    [OptInFact(ImageTests.Switch)]
    public async Task Forgotten_values_are_refused_also_in_a_reinstall()
    {
        await Cluster.RunAsync($"{Install} --set replicas=5,seedNodesFor=orders");
        await Cluster.UntilAsync("kubectl get pod zab-4");

        await Cluster.RefusesAsync($"helm upgrade {Forgetful},seedNodesFor=orders", "replicas is not set");
        await Cluster.RefusesAsync($"helm upgrade {Forgetful},replicas=5", "seedNodesFor would change");
        await Cluster.RefusesAsync($"helm upgrade {Forgetful},replicas=5,stopped=true", "seedNodesFor would change");
        await FollowAsync("Uninstall");
        await Cluster.RefusesAsync($"helm install {Forgetful}", "replicas is not set");
        await Cluster.RefusesAsync($"kubectl delete pvc data-zab-{{0..4}}; {Install}", "would start empty");
        await Cluster.RunAsync($"{Install} --set stopped=true");
    }

    [OptInFact(ImageTests.Switch)]
    public async Task The_objects_pass_strict_validation_and_a_users_secret_is_checked()
    {
        const string Validate = "kubectl create --dry-run=server --validate=strict --warnings-as-errors -f -";
        foreach (var values in (string[])["plaintext=true,storage.class=fast", "stopped=true,replicas=5"])
        {
            await Cluster.RunAsync(
                $"helm template zab hocon/chart -f values.yaml --dry-run=server --set {values} | {Validate}");
        }
        await Cluster.RefusesAsync(
            $"helm template {Forgetful},secrets=existing,pod.hostPID=true | {Validate}", "PodSecurity");

        await Cluster.RunAsync("kubectl create secret generic zab --from-literal=secret=");
        await Cluster.RefusesAsync($"{Install} --set secrets=existing", "at least 16 characters");
        await Cluster.RunAsync("kubectl delete secret zab");
        await FollowAsync("Create the secret");
        await Cluster.RunAsync($"{Install} --set secrets=existing");
        await Cluster.RefusesAsync(Upgrade, "set secrets as before");
    }
}
