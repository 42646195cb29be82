namespace Akka.Zab.Migration.Tests;

/// <summary>Settings for a ZooKeeper ensemble that starts quickly and tolerates a busy machine.</summary>
internal static class SmallQuorum
{
    public static IReadOnlyList<string> JavaOptions { get; } =
        ["-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"];

    public static ZooKeeperQuorum Start(string folder, int size, string settings = "", params string[] javaOptions)
    {
        var quorum = new ZooKeeperQuorum(
            folder, size, $"tickTime=500\ninitLimit=60\nsyncLimit=40\nmaxSessionTimeout=60000\n{settings}",
            [.. JavaOptions, "-Dzookeeper.jmx.log4j.disable=true", .. javaOptions]);
        quorum.Start();
        return quorum;
    }
}
