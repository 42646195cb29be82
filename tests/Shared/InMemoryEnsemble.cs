using Akka.Zab.TestKit;

namespace Akka.Zab.Testing;

/// <summary>
/// Starts a <see cref="TestEnsemble"/> with the failover and the shipped hold of connections, which the TestKit's
/// defaults lack.
/// </summary>
internal static class InMemoryEnsemble
{
    public static Task<TestEnsemble> StartAsync(int servers = 1, string settings = "") =>
        TestEnsemble.StartAsync(servers, $"{FixtureSettings.SlowFailover}\nakka.zab.sessions.hold = auto\n{settings}");
}
