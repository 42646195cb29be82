using Akka.Zab.Server.Tests.Init;

namespace Akka.Zab.Server.Tests.Compatibility;

/// <summary>Runs client programs against the set-up of <c>zab init</c>, with a client certificate from it.</summary>
public sealed class SecuredScenarioRunner : ScenarioRunner
{
    readonly SecuredEnsemble _ensemble = new();

    public override ValueTask DisposeAsync() => _ensemble.DisposeAsync();

    protected override async Task<string> StartAsync()
    {
        await _ensemble.StartAsync();
        return _ensemble.Hosts;
    }

    protected override Command Configure(Command client) => (client with { Folder = _ensemble.PathOf("clients") })
        .With("KAZOO_OPTIONS", """{ "use_ssl": true, "ca": "ca.pem", "certfile": "app.pem", "keyfile": "app.pem" }""")
        .With("JDK_JAVA_OPTIONS", """
            -Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
            -Dzookeeper.ssl.keyStore.location=app.p12 -Dzookeeper.ssl.trustStore.location=ca.pem
            """)
        .With("CLIENT_JVMFLAGS", $"-cp {ZooKeeperProcess.Jar}:{NettyJars}");

    protected override Task KillAsync(int port) => _ensemble.KillAsync(ServerAt(port));

    protected override Task RestartAsync(int port) => _ensemble.StartAsync(ServerAt(port));

    int ServerAt(int port) => port - _ensemble.ClientPort + 1;
}
