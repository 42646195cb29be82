namespace Akka.Zab.Testing;

/// <summary>HOCON that the fixtures of several projects share.</summary>
public static class FixtureSettings
{
    /// <summary>
    /// Keeps the failover on, with a limit that a busy machine does not reach. Without this setting, a raised
    /// <c>sync-limit</c> such as the TestKit's switches the failover off.
    /// </summary>
    public const string SlowFailover = "akka.zab.failover-after = 20s";
}
