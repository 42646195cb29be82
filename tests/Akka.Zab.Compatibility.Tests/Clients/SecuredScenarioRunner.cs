namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>
/// Runs client programs as the production page says: on the set-up of <c>zab init</c>, with a client certificate from
/// it, a read-only root and a chroot.
/// </summary>
public sealed class SecuredScenarioRunner : ScenarioRunner
{
    private readonly SecuredEnsemble _ensemble = new();

    public override string Chroot => "/orders";

    public override ValueTask DisposeAsync() => _ensemble.DisposeAsync();

    protected override async Task<string> StartAsync()
    {
        await _ensemble.StartAsync();
        await _ensemble.CloseRootAsync();
        return _ensemble.Hosts + Chroot;
    }

    protected override Command Configure(Command client) => (client with { Folder = _ensemble.PathOf("clients") })
        .With("KAZOO_OPTIONS", """
            { "use_ssl": true, "ca": "ca.pem", "certfile": "orders.pem", "keyfile": "orders.pem" }
            """)
        .With("JDK_JAVA_OPTIONS", """
            -Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
            -Dzookeeper.ssl.keyStore.location=orders.p12 -Dzookeeper.ssl.trustStore.location=ca.pem
            """)
        .With("CLIENT_JVMFLAGS", $"-cp {ZooKeeperProcess.Jar}:{NettyJars}");

    protected override Task KillAsync(int port) => _ensemble.KillAsync(ServerAt(port));

    protected override Task RestartAsync(int port) => _ensemble.StartAsync(ServerAt(port));

    private int ServerAt(int port) => port - _ensemble.ClientPort + 1;
}
