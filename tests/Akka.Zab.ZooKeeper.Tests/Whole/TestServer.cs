using System.Net;
using Akka.Actor;
using Akka.Zab.TestKit;

namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>A single server in this process, reached on its own port without the TestKit's proxy.</summary>
internal sealed class TestServer(TestEnsemble ensemble) : IAsyncDisposable
{
    public ActorSystem System { get; } = ensemble.SystemOf(1);

    public ZooKeeperPort Port => ZooKeeperPort.Get(System);

    public IPEndPoint Endpoint => Port.Endpoint;

    /// <summary>Starts it; returns when it serves.</summary>
    /// <param name="settings">HOCON, over the test's own.</param>
    public static async Task<TestServer> StartAsync(string settings = "") => new(await TestEnsemble.StartAsync(settings: $$"""
        akka.loglevel = WARNING
        akka.zab { tick-time = 500ms, init-limit = 10, sync-limit = 5, session-timeout { min = 1s, max = 60s } }
        {{settings}}
        """));

    public Task<RawSession> ConnectAsync(int timeoutMs = 30_000) => RawSession.OpenAsync(Endpoint, timeoutMs);

    public Task<string> WordAsync(string word) => FourLetterClient.AskAsync(Endpoint, word);

    public ValueTask DisposeAsync() => ensemble.DisposeAsync();
}
