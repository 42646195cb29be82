using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.TestKit;

// They wait for most of their time, and need not wait for each other.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]

namespace Akka.Zab.Recipes.Tests;

/// <summary>How a client of a test reaches a server, and which.</summary>
public enum Via
{
    /// <summary>A member in this process, over Akka's messages.</summary>
    Akka,

    /// <summary>The same member, over ZooKeeper's protocol.</summary>
    Wire,

    /// <summary>An Apache ZooKeeper; only where Debian's package is installed.</summary>
    ZooKeeper,
}

/// <summary>
/// The servers that all tests of this project share, whose classes run beside each other; each test has a znode of its own
/// for its root. The servers run for as long as there is such a class.
/// </summary>
public sealed class Ensembles : IAsyncLifetime
{
    private static readonly SemaphoreSlim One = new(1);
    private static SharedServers? _shared;
    private static int _users;
    private static int _root;

    /// <summary>Whom the servers know by SASL.</summary>
    public static readonly SaslCredentials Login = new("bob", "se cret");

    private SharedServers? _servers;

    /// <summary>The ways there are on this machine.</summary>
    public static TheoryData<Via> All => ZooKeeperProcess.IsInstalled ? [Via.Akka, Via.Wire, Via.ZooKeeper] : [Via.Akka, Via.Wire];

    /// <summary>Those over ZooKeeper's protocol.</summary>
    public static TheoryData<Via> OverTheWire => ZooKeeperProcess.IsInstalled ? [Via.Wire, Via.ZooKeeper] : [Via.Wire];

    private SharedServers Servers => _servers!;

    public async Task InitializeAsync()
    {
        await One.WaitAsync();
        try
        {
            _servers = _shared ??= await SharedServers.StartAsync();
            _users++;
        }
        finally
        {
            One.Release();
        }
    }

    public async Task DisposeAsync()
    {
        if (_servers is null) return;
        await One.WaitAsync();
        try
        {
            if (--_users > 0) return;
            _shared = null;
            await _servers.DisposeAsync();
        }
        finally
        {
            One.Release();
        }
    }

    /// <summary>A znode that no other test uses, created.</summary>
    public async Task<string> RootAsync(Via via)
    {
        await using var client = await ConnectAsync(via, "");
        var path = $"/t{Interlocked.Increment(ref _root)}";
        await client.CreateAsync(path, []);
        return path;
    }

    /// <summary>A client whose root is <paramref name="root"/>.</summary>
    public Task<ZabClient> ConnectAsync(
        Via via, string root, TimeSpan? sessionTimeout = null, SaslCredentials? login = null)
    {
        var options = new ZabClientOptions { SessionTimeout = sessionTimeout ?? TimeSpan.FromSeconds(10), Sasl = login };
        return via == Via.Akka
            ? ZabClient.ConnectAsync(Servers.System, [], options with { Chroot = root })
            : ZabClient.ConnectAsync(Address(via) + root, options);
    }

    /// <summary>Where a client of ZooKeeper's protocol finds the server.</summary>
    public string Address(Via via) => via == Via.ZooKeeper ? Servers.ZooKeeper : Servers.Wire;

    /// <summary>Where a client in another process finds the member over Akka's messages.</summary>
    public string RemoteAddress => ((ExtendedActorSystem)Servers.System).Provider.DefaultAddress.ToString();
}

/// <summary>A member in this process, and an Apache ZooKeeper where there is one.</summary>
internal sealed class SharedServers : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;
    private ZooKeeperProcess? _zooKeeper;
    private TestEnsemble? _member;

    public ActorSystem System => _member!.SystemOf(1);

    /// <summary>Where the member listens for ZooKeeper's clients.</summary>
    public string Wire => _member!.ConnectionString;

    public string ZooKeeper { get; private set; } = "";

    public static async Task<SharedServers> StartAsync()
    {
        var servers = new SharedServers();
        try
        {
            await servers.StartMemberAsync();
            if (ZooKeeperProcess.IsInstalled) await servers.StartZooKeeperAsync();
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    private async Task StartMemberAsync() => _member = await TestEnsemble.StartAsync(settings: $$"""
        akka.loglevel = WARNING
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.zab {
          tick-time = 200ms
          session-timeout.max = 4s
          extended-types = on
          sasl.users = [{ name = {{Ensembles.Login.User}}, password = "{{Ensembles.Login.Password}}" }]
        }
        """);

    public async ValueTask DisposeAsync()
    {
        if (_member is not null) await _member.DisposeAsync();
        _zooKeeper?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task StartZooKeeperAsync()
    {
        var port = FreePorts.One();
        var folder = Path.Combine(_folder, "zookeeper");
        ZooKeeperProcess.Configure(folder, 1, $"tickTime=200\nclientPortAddress=127.0.0.1\nclientPort={port}");
        var sasl = ZooKeeperProcess.ConfigureSasl(folder, $$"""
            Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_{{Ensembles.Login.User}}="{{Ensembles.Login.Password}}"; };
            """);
        _zooKeeper = ZooKeeperProcess.Start(folder, ["-Xmx256m", .. sasl]);
        ZooKeeper = $"127.0.0.1:{port}";
        await using var first = await ZabClient.ConnectAsync(
            ZooKeeper, new ZabClientOptions { ConnectTimeout = Patience });
    }
}
