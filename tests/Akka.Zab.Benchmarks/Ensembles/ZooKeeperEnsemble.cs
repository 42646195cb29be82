using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Apache ZooKeeper as Debian packages it. Its four-letter words and extended types are on and the limit of connections
/// is off; nothing else is tuned. ZK_JVM_OPTS has the options of its virtual machine, a heap of 1 GB by default.
/// </summary>
internal sealed class ZooKeeperEnsemble(string folder) : Ensemble("ZooKeeper", folder, firstPort: 12181)
{
    private static readonly string Options =
        Environment.GetEnvironmentVariable("ZK_JVM_OPTS") is { Length: > 0 } options ? options : "-Xmx1g";

    /// <summary>More lines of <c>zoo.cfg</c>.</summary>
    public string MoreSettings { get; init; } = "";

    /// <summary>A class histogram forces a full GC; its last line has the total.</summary>
    public override async Task<long> LiveHeapAsync(int id)
    {
        var histogram = await new Command("jcmd", $"{ProcessOf(id)}", "GC.class_histogram").OutputAsync();
        var total = histogram.Split('\n').Last(line => line.StartsWith("Total", StringComparison.Ordinal));
        return long.Parse(total.Split(' ', StringSplitOptions.RemoveEmptyEntries)[2], CultureInfo.InvariantCulture);
    }

    protected override void Configure(int id)
    {
        var members = Shape.Servers == 1 ? "" : string.Concat(Shape.Ids.Select(member =>
            $"server.{member}=127.0.0.1:{12880 + Offset + member}:{13880 + Offset + member}{(Shape.Observes(member) ? ":observer" : "")}\n"));
        ZooKeeperProcess.Configure(Folder(id), id,
            $"""
            tickTime=2000
            initLimit=10
            syncLimit=5
            clientPortAddress=127.0.0.1
            clientPort={Port(id)}
            {(Shape.Observes(id) ? "peerType=observer" : "")}
            {members}
            {MoreSettings}
            """);
    }

    protected override Command Program(int id) =>
        ZooKeeperProcess.CommandFor(Folder(id), Options.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
