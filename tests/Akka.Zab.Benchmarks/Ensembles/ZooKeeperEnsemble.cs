using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Apache ZooKeeper from ZK_CLASSPATH, or else as Debian packages it. Its four-letter words and extended types are on and the limit
/// of connections is off; nothing else is tuned. ZK_JVM_OPTS has the options of its virtual machine, a heap of 1 GB by default.
/// </summary>
internal sealed class ZooKeeperEnsemble(string folder) : Ensemble("ZooKeeper", folder, firstPort: 12181)
{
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
            + $":{13880 + Offset + member}\n"));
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
            {members}
            """);
    }

    protected override Command Program(int id)
    {
        var debian = ZooKeeperProcess.CommandFor(Folder(id), Options.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        string[] line = [.. debian.Line];
        if (ClassPath != ZooKeeperProcess.Jar)
            line[Array.LastIndexOf(line, "-cp") + 1] = ClassPath;
        return debian with { Line = line };
    }

    protected override int PeerPort(int id) => 12880 + Offset + id;

    private static string TlsSettings(InitFolder setup, int id) =>
        $"""
        serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
        ssl.keyStore.location={setup.ServerFile(id, "server.pem")}
        ssl.trustStore.location={setup.Authority}
        sslQuorum=true
        ssl.quorum.keyStore.location={setup.ServerFile(id, "server.pem")}
        ssl.quorum.trustStore.location={setup.Authority}
        """;
}
