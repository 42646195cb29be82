using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;

namespace Akka.Zab.Repo.Tests.Examples;

/// <summary>Each file of <c>hocon/</c> does what its first lines say.</summary>
[Trait("Tier", "System")]
public class ExampleStartTests
{
    private static readonly string[] _superDigest =
        ["--set", $"akka.zab.acl.super-digest=super:{Convert.ToBase64String(SHA1.HashData("super:secret"u8))}"];

    [Fact]
    public async Task One_server_serves()
    {
        await using var servers = new ExampleServers();
        servers.Start("one-server.conf", 1);
        await using var client = await servers.ConnectAsync(hosts: servers.ClientAddress(1));
        await ServesAsync(client);
    }

    [Fact]
    public async Task Three_servers_serve_and_an_observer_follows_them()
    {
        await using var servers = new ExampleServers();
        // observer.conf requires the observer in the member list of every server.
        for (var id = 1; id <= 3; id++) servers.Start("three-servers.conf", id, "--set", $"akka.zab.members={Members()}");
        servers.Start("observer.conf", 4);
        await using var client = await servers.ConnectAsync();
        await ServesAsync(client);
        await using var near = await servers.ConnectAsync(hosts: servers.ClientAddress(4));
        Assert.Equal("done", Encoding.UTF8.GetString((await near.GetDataAsync("/served", ReadConsistency.Linearizable)).Data!));
        Assert.Equal("observer", (await ReportAsync(servers, 4)).Role);

        string Members()
        {
            var text = servers.Read("observer.conf", 4);
            var start = text.IndexOf('[', text.IndexOf("members = [", StringComparison.Ordinal));
            return text[start..(text.IndexOf(']', start) + 1)];
        }
    }

    [Fact]
    public async Task A_fourth_server_joins_three()
    {
        await using var servers = new ExampleServers();
        string[] changeable = ["--set", "akka.zab.reconfig=on", .. _superDigest];
        for (var id = 1; id <= 3; id++) servers.Start("three-servers.conf", id, changeable);
        await using var client = await servers.ConnectAsync();
        await ServesAsync(client);
        servers.Start("joining.conf", 4, _superDigest);
        await using var near = await servers.ConnectAsync(hosts: servers.ClientAddress(4));

        var (exitCode, output) = await ZabProcess.RunAsync(
            "members", "add", $"4=127.0.0.1:{servers.AkkaPort(4)}:{servers.AkkaPort(4) - 1}",
            "--servers", servers.ClientAddress(1), "--auth", "super:secret");
        Assert.True(exitCode == 0, output);
        Assert.Equal("done", Encoding.UTF8.GetString((await near.GetDataAsync("/served", ReadConsistency.Linearizable)).Data!));
    }

    [Fact]
    public async Task Servers_and_clients_use_mutual_TLS()
    {
        using var authority = new Authority();
        await using var servers = new ExampleServers();
        StartEncrypted(servers, authority, "tls.conf");
        var tls = Trust(authority.Certificate);
        tls.ClientCertificates = [authority.Sign("CN=reader")];
        await using var client = await servers.ConnectAsync(new ZabClientOptions { Tls = tls });
        await ServesAsync(client);

        // A session on each server shows that all of them serve.
        for (var id = 1; id <= 3; id++)
        {
            await (await servers.ConnectAsync(new ZabClientOptions { Tls = tls }, servers.ClientAddress(id)))
                .DisposeAsync();
        }
        var status = $"ZAB_CERT_PASSWORD={Authority.Password} $ZAB status --ca {authority.PemFile()} --cert "
            + $"{authority.File(authority.Sign("CN=reader"))}";
        await using var zab = ZabProcess.StartScript(
            servers.Hosts,
            $"""
            {CanStopLoop.Around($"{status} --can-stop 1")}
            ! {status} --can-stop 1 --json --servers {servers.ClientAddress(1)},{servers.ClientAddress(2)}
            """);
        Assert.True(await zab.ExitAsync() == 0, zab.Output);
        Assert.Contains("\"canStop\": false", zab.Output);
        Assert.DoesNotContain("\"id\"", zab.Output);
    }

    [Fact]
    public async Task Clients_log_in_with_a_password()
    {
        using var authority = new Authority();
        await using var servers = new ExampleServers
        {
            Environment = { ["ZAB_APP_HASH"] = Hash("app"), ["ZAB_ADMIN_HASH"] = Hash("admin") },
        };
        StartEncrypted(servers, authority, "sasl.conf");
        await using var client = await servers.ConnectAsync(
            new ZabClientOptions { Tls = Trust(authority.Certificate), Sasl = new SaslCredentials("app", "PASSWORD") });
        await ServesAsync(client);

        static string Hash(string user) =>
            Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes($"{user}:zk-sasl-md5:PASSWORD")));
    }

    [ToolFact]
    public async Task A_server_keeps_its_data_in_PostgreSQL()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        using var database = PostgresServer.Start();
        await using var servers = new ExampleServers
        {
            Environment = { ["ZAB_DATABASE"] = database.ConnectionString("postgres") },
        };
        servers.Start("postgresql.conf", 1);
        await using var client = await servers.ConnectAsync(hosts: servers.ClientAddress(1));
        await ServesAsync(client);
    }

    [Fact]
    public async Task Three_applications_are_the_ensemble()
    {
        await using var servers = new ExampleServers();
        var systems = Enumerable.Range(1, 3)
            .Select(id => ActorSystem.Create(
                "orders",
                ConfigurationFactory.ParseString($"akka.zab.server-id = {id}")
                    .WithFallback(ConfigurationFactory.ParseString(servers.Read("embedded.conf", id)))))
            .ToArray();
        try
        {
            using var timeout = new CancellationTokenSource(Hang.Limit);
            await Zab.Get(systems[2]).WhenServingAsync(timeout.Token);
            await using var client = await ZabClient.ConnectAsync(systems[2], []);
            await ServesAsync(client);
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.Terminate()));
        }
    }

    private static async Task ServesAsync(ZabClient client)
    {
        await client.CreateAsync("/served", "done"u8.ToArray());
        Assert.Equal("done", Encoding.UTF8.GetString((await client.GetDataAsync("/served")).Data!));
    }

    private static Task<ServerReport> ReportAsync(ExampleServers servers, int server) =>
        ServerReport.AskAsync(servers.ClientAddress(server), TimeSpan.FromSeconds(5), CancellationToken.None);

    private static void StartEncrypted(ExampleServers servers, Authority authority, string example)
    {
        var root = authority.PemFile();
        servers.Environment["ZAB_PASSWORD"] = Authority.Password;
        // "A CA that the machines trust."
        servers.Environment["SSL_CERT_FILE"] = root;
        for (var id = 1; id <= 3; id++)
        {
            servers.Environment["ZAB_CERTIFICATE"] = authority.File(authority.Sign($"CN=zab{id}"), $"zab{id}.p12");
            servers.Start(example, id, "--set", $"akka.zab.client-port.tls.authorities={root}");
        }
    }

    private static System.Net.Security.SslClientAuthenticationOptions Trust(X509Certificate2 root) => new()
    {
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { root },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };
}
