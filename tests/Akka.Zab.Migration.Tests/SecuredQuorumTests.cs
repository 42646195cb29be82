using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Akka.Zab.Migration.Tests;

/// <summary><c>zab migrate follow</c> against an Apache ZooKeeper whose quorum port requires TLS or SASL.</summary>
[Trait("Tier", "System")]
public sealed class SecuredQuorumTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [ToolFact(ZooKeeperProcess.Java, ZooKeeperProcess.Jar)]
    public async Task Quorum_TLS_is_followed_only_if_both_sides_trust_each_other()
    {
        using Authority trusted = new(), other = new("CN=Other");
        using X509Certificate2 certificate = trusted.Sign("CN=server"), untrusted = other.Sign("CN=server");
        var (keyStore, trustStore) = (trusted.File(certificate), trusted.PemFile());
        using var zooKeeper = SmallQuorum.Start(_folder, 1, $"sslQuorum=true\n{Store("key", keyStore)}{Store("trust", trustStore)}");
        await zooKeeper.LeaderAsync();
        using (var client = new RawClient(zooKeeper.ClientPorts)) Assert.Equal(0, (await client.CreateAsync("/a", [1]))?.Error);
        using var key = certificate.GetECDsaPrivateKey()!;
        using var root = X509CertificateLoader.LoadCertificate(trusted.Certificate.RawData);
        var pemKeys = trusted.Write(
            "server.pem",
            Encoding.ASCII.GetBytes($"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}"));
        var following = $"following {zooKeeper.QuorumHosts}: zxid 0x1000000";

        await Task.WhenAll(
            FollowAsync("same", "", following),
            FollowAsync("formats", Store("key", pemKeys) + Store("trust", trusted.File(root, "trust.p12")), following),
            RefusedAsync("leader", Store("trust", other.PemFile()), "the TLS handshake failed: The remote certificate is invalid"),
            RefusedAsync("learner", Store("key", other.File(untrusted)), "trusts the certificate in ssl.quorum.keyStore.location"));

        async Task RefusedAsync(string name, string overrides, string reason) =>
            Assert.DoesNotContain(following, await FollowAsync(name, overrides, reason));

        async Task<string> FollowAsync(string name, string overrides, string expected)
        {
            var zooCfg = Path.Combine(_folder, $"{name}.cfg");
            await File.WriteAllTextAsync(zooCfg, await File.ReadAllTextAsync(zooKeeper.ZooCfg(1)) + overrides);
            await using var migration = new LiveMigration(zooKeeper, Path.Combine(_folder, name), ZabProcess.Program);
            await migration.Follow(1, "--zoo-cfg", zooCfg).LineAsync(expected);
            return migration.Output;
        }
    }

    [ToolFact(ZooKeeperProcess.Java, ZooKeeperProcess.Jar)]
    public async Task Quorum_SASL_is_reported_with_the_way_through_files()
    {
        var options = ZooKeeperProcess.ConfigureSasl(_folder, """
            Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_client="secret"; };
            QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
            QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="secret"; };
            """);
        using var zooKeeper = SmallQuorum.Start(
            _folder, 1, "quorum.auth.enableSasl=true\nquorum.auth.learnerRequireSasl=true\nquorum.auth.serverRequireSasl=true", options);
        await zooKeeper.LeaderAsync();
        await using var migration = new LiveMigration(zooKeeper, _folder, ZabProcess.Program);
        await AssertRefusedAsync();

        // Without these lines, only the leader's behavior shows that it requires SASL.
        var lines = await File.ReadAllLinesAsync(zooKeeper.ZooCfg(1));
        await File.WriteAllLinesAsync(zooKeeper.ZooCfg(1), lines.Where(line => !line.StartsWith("quorum.auth", StringComparison.Ordinal)));
        await AssertRefusedAsync();

        async Task AssertRefusedAsync()
        {
            var follow = migration.Follow(1);
            await follow.LineAsync("zab migrate from-files");
            Assert.Equal(1, await follow.ExitAsync());
            Assert.Contains("SASL", follow.Output);
        }
    }

    private static string Store(string kind, string file) =>
        $"ssl.quorum.{kind}Store.location={file}\nssl.quorum.{kind}Store.password={Authority.Password}\n";
}
