using Akka.Zab.TestKit;

namespace Akka.Zab.Testing;

/// <summary>Starts a <see cref="TestEnsemble"/> with the failover on, which the TestKit's defaults leave off.</summary>
internal static class InMemoryEnsemble
{
    public static Task<TestEnsemble> StartAsync(int servers = 1, string settings = "") =>
        TestEnsemble.StartAsync(servers, $"{FixtureSettings.SlowFailover}\n{settings}");
}
