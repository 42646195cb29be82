using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Apache ZooKeeper from ZK_CLASSPATH, or else as Debian packages it. Its four-letter words and extended types are on,
/// and the limit of connections is off. ZK_JVM_OPTS has the options of its virtual machine, a heap of 1 GB by default.
/// </summary>
/// <param name="folder">Where the servers keep their data.</param>
/// <param name="isTuned">Whether it has the fastest durable settings that are known for two cores.</param>
internal sealed class ZooKeeperEnsemble(string folder, bool isTuned = false)
    : Ensemble(isTuned ? Tuned : Default, folder, firstPort: 12181 + ShiftOf(isTuned))
{
    /// <summary>The names of the two set-ups in the samples.</summary>
    public const string Default = "ZooKeeper", Tuned = "tuned ZooKeeper";

    private const string TunedOptions = "-XX:+UseParallelGC -Xms1g";

    private const string TunedSettings =
        """
        nio.numWorkerThreads=0
        commitProcessor.numWorkerThreads=0
        commitProcessor.maxCommitBatchSize=100
        commitProcessor.maxReadBatchSize=1000
        """;

    private static readonly string Options =
        Environment.GetEnvironmentVariable("ZK_JVM_OPTS") is { Length: > 0 } options ? options : "-Xmx1g";

    public static readonly string ClassPath =
        Environment.GetEnvironmentVariable("ZK_CLASSPATH") is { Length: > 0 } classPath ? classPath : ZooKeeperProcess.Jar;

    /// <summary>The release that the servers run, such as "ZooKeeper 3.9.4".</summary>
    /// <exception cref="ArgumentException">Java is missing, or the class path has no ZooKeeper that reports its version.</exception>
    public static async Task<string> ReleaseAsync()
    {
        const string prefix = "Apache ZooKeeper, version ";
        var output = File.Exists(ZooKeeperProcess.Java)
            ? (await new Command(ZooKeeperProcess.Java, "-cp", ClassPath, "org.apache.zookeeper.version.VersionInfoMain").RunAsync()).Output
            : $"{ZooKeeperProcess.Java} is missing.";
        return output.StartsWith(prefix, StringComparison.Ordinal)
            ? $"ZooKeeper {output[prefix.Length..].Split(' ', '-')[0]}"
            : throw new ArgumentException(
                $"Cannot run ZooKeeper from {ClassPath}. Install Debian's zookeeper package, or set ZK_CLASSPATH to the jars of "
                + $"a release.\n{output.Trim()}");
    }

    /// <summary>A class histogram forces a full GC; its last line has the total.</summary>
    public override async Task<long> LiveHeapAsync(int id)
    {
        var histogram = await new Command("jcmd", $"{ProcessOf(id)}", "GC.class_histogram").OutputAsync();
        var total = histogram.Split('\n').Last(line => line.StartsWith("Total", StringComparison.Ordinal));
        return long.Parse(total.Split(' ', StringSplitOptions.RemoveEmptyEntries)[2], CultureInfo.InvariantCulture);
    }

    public override Command GetCommand(string path) => new(
        ZooKeeperProcess.Java, "-cp", ClassPath, "org.apache.zookeeper.ZooKeeperMain", "-server", Hosts, "get", path);

    protected override void Configure(int id)
    {
        var members = Shape.Servers == 1 ? "" : string.Concat(Shape.Ids.Select(member =>
            $"server.{member}={Address(member)}:{(member == id ? PeerPort(member) : AdvertisedPort(member))}"
            + $":{PeerPort(member) + 1000}\n"));
        var clientPort = Shape.IsSecured ? "secureClientPort" : "clientPort";
        ZooKeeperProcess.Configure(Folder(id), id,
            $"""
            tickTime=2000
            initLimit=10
            syncLimit=5
            {clientPort}Address={Address(id)}
            {clientPort}={Port(id)}
            {(Setup is { } setup ? TlsSettings(setup, id) : "")}
            {(Shape.HasLongBacklog ? "clientPortListenBacklog=4096" : "")}
            {(isTuned ? TunedSettings : "")}
            {members}
            """);
    }

    protected override Command Program(int id)
    {
        var options = isTuned ? $"{TunedOptions} {Options}" : Options;
        var debian = ZooKeeperProcess.CommandFor(Folder(id), options.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        string[] line = [.. debian.Line];
        if (ClassPath != ZooKeeperProcess.Jar)
            line[Array.LastIndexOf(line, "-cp") + 1] = ClassPath;
        return debian with { Line = line };
    }

    protected override int PeerPort(int id) => 12880 + Offset + ShiftOf(isTuned) + id;

    /// <summary>Added to every port, so that both set-ups can run at once.</summary>
    private static int ShiftOf(bool isTuned) => isTuned ? 100 : 0;

    private string TlsSettings(InitFolder setup, int id) =>
        $"""
        serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
        ssl.keyStore.location={setup.ServerFile(id, "server.pem")}
        ssl.trustStore.location={setup.Authority}
        {(isTuned ? "ssl.sslProvider=OPENSSL" : "")}
        sslQuorum=true
        ssl.quorum.keyStore.location={setup.ServerFile(id, "server.pem")}
        ssl.quorum.trustStore.location={setup.Authority}
        """;
}
