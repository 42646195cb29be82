namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The benchmarks' loads run, and pass their own checks. A failed load prints no result.</summary>
[Trait("Tier", "System")]
public sealed class BenchmarkLoadTests : IDisposable
{
    private const string Unshare = "/usr/bin/unshare", Result = @" \d[\d,.]*( †)? \|";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [ToolFact(
        Unshare, "/usr/bin/gcc", "/usr/include/openssl/ssl.h", "/usr/include/zookeeper/zookeeper.h", "/usr/bin/javac",
        "/usr/share/java/curator-recipes.jar")]
    public async Task Each_recipe_is_measured_beside_Curator()
    {
        var output = await RunAsync("side-by-side", "1", "1", "recipes");

        var rows = output.Split('\n').Where(line => line.Contains(", per second |", StringComparison.Ordinal)).ToList();
        Assert.True(rows.Count == 24, output);
        Assert.All(rows, row => Assert.Matches($@"per second \|{Result}{Result}", row));
    }

    [ToolFact(Unshare)]
    public async Task The_singletons_proxy_is_measured_beside_Akkas() => Assert.Matches(
        $@"remote instance, 64 KB, 100 in flight \|{Result}{Result}", await RunAsync("singleton", "1"));

    [ToolFact(Unshare)]
    public async Task An_import_is_measured_with_its_requests() =>
        Assert.Matches(@"\| 100 \| import \|.*\| [1-9]\d* requests \|", await RunAsync("backup", "100"));

    // The benchmarks have fixed ports, so each run gets its own network.
    private async Task<string> RunAsync(params string[] arguments)
    {
        string[] isolated = [.. ServerNetwork.Namespaces, "sh", "-c", "ip link set lo up && exec \"$@\"", "-"];
        if (await new Command([.. isolated, "true"]).RunAsync() is (not 0, var refusal))
            throw new MissingException($"This needs root, iproute2 and Linux's namespaces. {refusal}");
        var (exitCode, output) = await Repository.Benchmarks(arguments).Under(isolated)
            .With("WORK_DIR", _files.Folder).With("SAMPLES", _files.PathOf("samples.tsv"))
            .With("SYSTEMS", "zab,zookeeper").With("WARMUP_SECS", "1").With("TURNS", "1").With("ATTEMPTS", "1")
            .RunAsync();
        Assert.True(exitCode == 0, output);
        return output;
    }
}
