namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>A new control plane for each test, with the manual's <c>values.yaml</c>.</summary>
public abstract class ClusterTest : IAsyncLifetime
{
    protected const string Install = "helm install zab hocon/chart -f values.yaml";
    protected const string Upgrade = "helm upgrade zab hocon/chart -f values.yaml";
    protected const string Zab = "kubectl exec zab-0 -- ./zab";

    protected ClusterTest(UnpackedImage image, bool isIPv6 = false)
    {
        Host = new ContainerHost(image, [], isIPv6);
        Cluster = new ControlPlane(Host);
        Cluster.Files.Write("values.yaml", ChartPage.Block("Install"));
    }

    private protected ContainerHost Host { get; }

    private protected ControlPlane Cluster { get; }

    public Task InitializeAsync() => Cluster.StartAsync();

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    /// <summary>Runs a code block of the manual.</summary>
    protected Task<string> FollowAsync(string heading, int index = 0) =>
        Cluster.RunAsync(ChartPage.Block(heading, index));

    /// <summary>Waits until each of the three servers has this value.</summary>
    protected Task ServesAsync(string value, string space = "default") => Cluster.UntilAsync($"""
        kubectl -n {space} wait --for=condition=Ready pod zab-0 zab-1 zab-2
        for pod in zab-0 zab-1 zab-2; do
          kubectl -n {space} exec $pod -- ./zab get /state --servers $pod.zab.{space}.svc:2281 | grep -x {value}
        done
        """);

    /// <summary>Edits <c>values.yaml</c>.</summary>
    protected void Set(string key, string value)
    {
        var file = Cluster.Files.PathOf("values.yaml");
        var others = File.ReadAllLines(file).Where(line => line.Split(':')[0] != key);
        File.WriteAllLines(file, [.. others, $"{key}: {value}"]);
    }

    /// <summary>Writes the keys of a secret to a folder of the same name, and returns its path.</summary>
    protected async Task<string> SaveAsync(string secret)
    {
        var data = YamlValue.Parse(await Cluster.RunAsync($"kubectl get secret {secret} -o json")).Single()["data"];
        foreach (var (key, text) in data.Entries)
            Cluster.Files.Write($"{secret}/{key}", Convert.FromBase64String(text));
        return Cluster.Files.PathOf(secret);
    }
}
