using System.Collections.Concurrent;

namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>
/// Clients and recipes made for ZooKeeper, each through sessions, watches, ephemerals, locks and elections, and over to
/// another server when theirs is killed.
/// </summary>
[Trait("Tier", "System")]
public abstract class ClientLibraryTests(ScenarioRunner runner) : IDisposable
{
    private const string Java = "/usr/bin/java";
    private const string Javac = "/usr/bin/javac";
    private const string Jars = "/usr/share/java/";
    private const string ZooKeeperJar = Jars + "zookeeper.jar";
    private const string LockJar = Jars + "zookeeper-recipes-lock.jar";
    private const string ElectionJar = Jars + "zookeeper-recipes-election.jar";
    private const string QueueJar = Jars + "zookeeper-recipes-queue.jar";
    private const string CuratorJar = Jars + "curator-recipes.jar";
    private const string NoLogJar = Jars + "slf4j-nop.jar";

    private const string Gcc = "/usr/bin/gcc";
    private const string CHeader = "/usr/include/zookeeper/zookeeper.h";

    private const string Python = "/usr/bin/python3";
    private const string KazooRecipes = "/usr/lib/python3/dist-packages/kazoo/recipe/lock.py";

    private const int NodeVersion = 26;
    private const string NodeClient = "node-zookeeper-client@1.1.3";

    // Both ensembles run the same classes.
    private static readonly ConcurrentDictionary<string, Lazy<Task<(int, string)>>> _compilations = [];

    private readonly ScenarioRunner _runner = runner;
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [ToolFact(Java, Javac, ZooKeeperJar)]
    public Task ZooKeepers_client_for_Java_completes_its_scenario() => JavaAsync("JavaScenario", ZooKeeperJar);

    [ToolFact(Java, Javac, ZooKeeperJar, LockJar, ElectionJar, QueueJar)]
    public Task ZooKeepers_recipes_for_lock_election_and_queue_work()
        => JavaAsync("RecipesScenario", ZooKeeperJar, LockJar, ElectionJar, QueueJar);

    [ToolFact(Java, Javac, ZooKeeperJar, CuratorJar)]
    public Task Curators_framework_and_recipes_work() => JavaAsync("CuratorScenario", ZooKeeperJar, CuratorJar);

    [ToolFact(Python, KazooRecipes)]
    public Task Kazoos_recipes_work()
        => _runner.RunAsync(Python, ScenarioRunner.File("kazoo_recipes.py"), ScenarioRunner.Hosts);

    private async Task JavaAsync(string scenario, params string[] jars)
    {
        var classes = ScenarioRunner.File($"{scenario}-classes");
        var path = string.Join(':', [classes, NoLogJar, ScenarioRunner.NettyJars, .. jars]);
        string[] sources = [ScenarioRunner.File("Talk.java"), ScenarioRunner.File($"{scenario}.java")];
        var (exitCode, output) = await _compilations.GetOrAdd(
            scenario, _ => new(() => ScenarioRunner.ToolAsync(Javac, ["-d", classes, "-cp", path, .. sources]))).Value;
        Assert.True(exitCode == 0, output);
        await _runner.RunAsync(Java, "-Xmx256m", "-cp", path, scenario, ScenarioRunner.Hosts);
    }

    public sealed class OnZabInit(SecuredScenarioRunner runner)
        : ClientLibraryTests(runner), IClassFixture<SecuredScenarioRunner>;

    /// <summary>Adds the clients without TLS: the one for Node, and Debian's build of the one for C.</summary>
    public sealed class OnZabDev(DevScenarioRunner runner)
        : ClientLibraryTests(runner), IClassFixture<DevScenarioRunner>
    {
        [ToolFact(Gcc, CHeader)]
        public async Task ZooKeepers_client_for_C_completes_its_scenario()
        {
            var program = Path.Combine(_folder, "scenario");
            var (exitCode, output) = await ScenarioRunner.ToolAsync(
                Gcc, "-Wall", "-DTHREADED", "-o", program, ScenarioRunner.File("scenario.c"),
                "-l:libzookeeper_mt.so.2", "-lpthread");
            if (output.Contains("cannot find -l:libzookeeper_mt"))
                throw new MissingException("libzookeeper-mt2 is not installed.");
            Assert.True(exitCode == 0, output);
            await _runner.RunAsync(program, ScenarioRunner.Hosts);
        }

        [ToolFact]
        public async Task The_client_for_Node_completes_its_scenario()
        {
            var node = SearchPath.Require("node");
            if (Version.Parse((await new Command(node, "-p", "process.versions.node").OutputAsync()).Trim()).Major
                < NodeVersion)
            {
                throw new MissingException($"{node} is older than Node.js {NodeVersion}.");
            }
            var (exitCode, _) = await ScenarioRunner.ToolAsync(
                SearchPath.Require("npm"), "install", "--prefix", _folder, "--no-audit", "--no-fund", "--silent",
                "--ignore-scripts", "--fetch-retries=0", NodeClient);
            if (exitCode != 0) throw new MissingException($"npm could not install {NodeClient}.");
            await _runner.RunAsync(
                node, ScenarioRunner.File("scenario.js"), ScenarioRunner.Hosts,
                Path.Combine(_folder, "node_modules", "node-zookeeper-client"));
        }
    }
}
