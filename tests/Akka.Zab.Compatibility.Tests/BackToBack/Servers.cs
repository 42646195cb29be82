namespace Akka.Zab.Compatibility.Tests.BackToBack;

/// <summary>Debian's ZooKeeper, with the same settings as <see cref="OurServer"/>.</summary>
internal sealed class ReferenceServer : IDisposable, IPairServers
{
    public const string Java = ZooKeeperProcess.Java, Jar = ZooKeeperProcess.Jar;

    readonly string _folder = Directory.CreateTempSubdirectory("zookeeper-").FullName;
    readonly List<ZooKeeperProcess> _processes = [];
    readonly int[] _ports;
    readonly int[] _secure;
    readonly PairCertificates? _certificates;

    public ReferenceServer(PairSettings? pair = null, PairCertificates? certificates = null)
    {
        pair ??= new PairSettings();
        _certificates = certificates;
        _ports = FreePorts.Of(pair.Servers);
        _secure = certificates is null ? [] : FreePorts.Of(pair.Servers);
        var members = pair.Servers == 1 ? [] : _ports
            .Select((port, i) => $"server.{i + 1}=127.0.0.1:{FreePorts.One()}:{FreePorts.One()}:participant;127.0.0.1:{port}")
            .ToArray();
        for (var i = 0; i < pair.Servers; i++) Start(i, pair, members);
    }

    public int Port => _ports[0];

    public int Count => _ports.Length;

    public FrameStream Dial(int session, int moves)
    {
        var server = (session + moves) % Count;
        return _certificates?.Of(session) is { } tls ? FrameStream.Dial(_secure[server], tls) : FrameStream.Dial(_ports[server]);
    }

    /// <summary>Waits until it serves, and gives its version.</summary>
    public async Task<string> StartedAsync()
    {
        var version = "";
        for (var i = 0; i < Count; i++) version = await FourLetterClient.WaitUntilServingAsync(_ports[i], () => _processes[i].Failure);
        return version;
    }

    void Start(int index, PairSettings pair, string[] members)
    {
        var folder = Path.Combine(_folder, $"{index + 1}");
        ZooKeeperProcess.Configure(folder, index + 1, $"""
            tickTime={pair.TickMs}
            initLimit=20
            syncLimit=10
            {(members.Length > 0 ? "" : $"clientPortAddress=127.0.0.1\nclientPort={_ports[index]}")}
            {(_certificates is null ? "" : $"secureClientPortAddress=127.0.0.1\nsecureClientPort={_secure[index]}")}
            minSessionTimeout={pair.ShortestTimeoutMs}
            maxSessionTimeout=600000
            localSessionsEnabled={(pair.LocalSessions ? "true" : "false")}
            localSessionsUpgradingEnabled={(pair.UpgradesSessions ? "true" : "false")}
            reconfigEnabled={(members.Length > 0 ? "true" : "false")}
            {string.Join('\n', members)}
            """);
        string[] tls = _certificates is null ? [] :
        [
            "-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
            $"-Dzookeeper.ssl.keyStore.location={_certificates.Server}", "-Dzookeeper.ssl.keyStore.type=PKCS12",
            $"-Dzookeeper.ssl.keyStore.password={PairCertificates.Password}",
            $"-Dzookeeper.ssl.trustStore.location={_certificates.Authority}", "-Dzookeeper.ssl.trustStore.type=PEM",
            "-Dzookeeper.ssl.hostnameVerification=false",
        ];
        _processes.Add(ZooKeeperProcess.Start(folder,
        [
            "-Xmx512m", $"-Dznode.container.checkIntervalMs={(pair.Acts ? 500 : 86_400_000)}", "-Dzookeeper.enforceQuota=true",
            $"-Dzookeeper.DigestAuthenticationProvider.superDigest={OurServer.SuperDigest}",
            .. tls, .. ZooKeeperProcess.ConfigureSasl(folder, pair.Jaas), .. pair.Properties,
        ]));
    }

    public void Dispose()
    {
        foreach (var process in _processes) process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}

/// <summary>Servers of this project.</summary>
internal sealed class OurServer : IAsyncDisposable, IPairServers
{
    /// <summary>The superuser is super:secret.</summary>
    public const string SuperDigest = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    readonly string _folder = Directory.CreateTempSubdirectory("zab-test-").FullName;
    readonly List<ZabProcess> _processes = [];
    readonly int[] _ports;
    readonly int[] _secure;
    readonly PairCertificates? _certificates;

    public OurServer(PairSettings? pair = null, PairCertificates? certificates = null)
    {
        pair ??= new PairSettings();
        _certificates = certificates;
        _ports = FreePorts.Of(pair.Servers);
        _secure = certificates is null ? [] : FreePorts.Of(pair.Servers);
        int[] remote = FreePorts.Of(pair.Servers);
        var members = string.Join('\n', remote.Select((port, i) =>
            $$"""{ id = {{i + 1}}, address = "akka.tcp://zab@127.0.0.1:{{port}}", client = "127.0.0.1:{{_ports[i]}}" }"""));
        for (var i = 0; i < pair.Servers; i++) Start(i, pair, remote[i], members);
    }

    public int Count => _ports.Length;

    public int Port => _ports[0];

    /// <summary>Of the first server.</summary>
    public int ProcessId => _processes[0].Id;

    public FrameStream Dial(int session, int moves)
    {
        var server = (session + moves) % Count;
        return _certificates?.Of(session) is { } tls ? FrameStream.Dial(_secure[server], tls) : FrameStream.Dial(_ports[server]);
    }

    /// <summary>Waits until all of them serve, and gives the port of the first.</summary>
    public async Task<int> StartedAsync()
    {
        foreach (var process in _processes) await process.LineAsync("ZooKeeper clients");
        foreach (var port in _ports) await FourLetterClient.WaitUntilServingAsync(port);
        return Port;
    }

    void Start(int index, PairSettings pair, int remote, string members)
    {
        var folder = Path.Combine(_folder, $"{index + 1}");
        var configuration = Path.Combine(_folder, $"{index + 1}.conf");
        var tls = _certificates is null ? "" : $$"""
            akka.remote.dot-netty.tcp.ssl.certificate { path = "{{_certificates.Server}}", password = "{{PairCertificates.Password}}" }
            akka.zab.client-port.tls {
              enabled = on, host = "127.0.0.1", port = {{_secure[index]}}, authorities = "{{_certificates.Authority}}"
            }
            """;
        File.WriteAllText(configuration, $$"""
            akka.remote.retry-gate-closed-for = 200ms
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{remote}} }
            akka.zab {
              server-id = {{index + 1}}
              {{(pair.Servers == 1 ? "" : $"members = [\n{members}\n]")}}
              reconfig = {{(pair.Servers > 1 ? "on" : "off")}}
              tick-time = {{pair.TickMs}}ms
              client-port { host = "127.0.0.1", port = {{_ports[index]}} }
              session-timeout { min = {{pair.ShortestTimeoutMs}}ms, max = 600s }
              sessions { local = {{(pair.LocalSessions ? "on" : "off")}}, local-upgrade = {{(pair.UpgradesSessions ? "on" : "off")}} }
              extended-types = on
              enforce-quota = on
              four-letter-words = ["*"]
              container.check-interval = {{(pair.Acts ? "500ms" : "1d")}}
              acl.super-digest = "{{SuperDigest}}"
            }
            {{tls}}
            {{pair.Hocon}}
            """);
        _processes.Add(ZabProcess.Start("server", "--config", configuration, "--data", folder));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
