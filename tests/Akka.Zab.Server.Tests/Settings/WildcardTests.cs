using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Checks and renewals of wildcard certificates, compared with real handshakes.</summary>
public sealed class WildcardTests : IDisposable
{
    private const string Host = "zab-0.zab", Verify = "validate-certificate-hostname = on";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("*.zab.test", "zab-0.zab.test")]
    [InlineData("*.ZAB.test", "A.zab.TEST")]
    [InlineData("*.zab.test", "a.b.zab.test")]
    [InlineData("*.zab.test", "a.other.test")]
    [InlineData("*.zab zab-0.zab", Host)]
    public async Task A_name_matches_as_in_the_handshake(string names, string host)
    {
        using var certificate = Issue(names);

        Assert.Equal(await AcceptsAsync(certificate, host), CertificateRules.Matches(certificate, host));
    }

    [Theory]
    [InlineData("*.zab", Host)]
    [InlineData("*.zab.", Host)]
    [InlineData("*.zab", "zab-0.zab.")]
    [InlineData("*", "zab")]
    [InlineData("*.zab.test", "zab.test")]
    [InlineData("*.zab.test", "a.zab.test.")]
    [InlineData("*.zab.test.", "a.zab.test")]
    [InlineData("*.zab.test", "a_b.zab.test")]
    [InlineData("*.zab.test", "a-.zab.test")]
    [InlineData("*.zab.test", "xn--bcher-kva.zab.test")]
    [InlineData("*.zab.test", "b\u00fccher.zab.test")]
    [InlineData("*.my_zab.test", "a.my_zab.test")]
    [InlineData("*.zab-.test", "a.zab-.test")]
    [InlineData("*.1.z--b.svc", "a.1.z--b.svc")]
    [InlineData("zab-*.zab.test", "zab-0.zab.test")]
    [InlineData("*.*.zab.test", "a.b.zab.test")]
    [InlineData("a.*.zab.test", "a.b.zab.test")]
    [InlineData("*.0.0.1", "127.0.0.1")]
    [InlineData("CN=*.zab", Host)]
    [InlineData("CN=*.zab.test", "a.zab.test")]
    [InlineData("CN=*.zab.test 127.0.0.1", "a.zab.test")]
    [InlineData("CN=*.zab.test other.test", "a.zab.test")]
    [InlineData("O=*.zab.test", "a.zab.test")]
    public async Task An_unusual_wildcard_matches_as_in_the_handshake_on_Linux(string names, string host)
    {
        using var certificate = Issue(names);

        Assert.Equal(
            OperatingSystem.IsLinux() ? await AcceptsAsync(certificate, host) : certificate.MatchesHostname(host),
            CertificateRules.Matches(certificate, host));
    }

    [Theory]
    [InlineData(Host, "*.zab", Verify, true)]
    [InlineData(Host, "*.zab", "", false)]
    [InlineData("*.zab", "*.zab", Verify, false)]
    [InlineData(Host, "*.zab", $"{Verify}, match-resolved-names = on", true)]
    [InlineData(Host, "*.zab 127.0.0.1", $"{Verify}, match-resolved-names = on", false)]
    public async Task Remoting_refuses_only_a_renewal_that_would_lock_out_peers(
        string before, string after, string ssl, bool isRefusedOnLinux)
    {
        using X509Certificate2 old = Issue(before), next = Issue(after);
        var own = new OwnCertificate(old, []);
        var settings = TlsSettings.Read(ConfigurationFactory.ParseString(ssl), null);
        var tls = new Tls(settings with { Own = () => own, Mutual = false }, NoLogger.Instance, Host);
        Assert.Equal(old.Thumbprint, (await HandshakeAsync(Host, ServeAsync)).Thumbprint);

        own = new OwnCertificate(next, []);

        var expected = isRefusedOnLinux && OperatingSystem.IsLinux() ? old : next;
        Assert.Equal(expected.Thumbprint, (await HandshakeAsync(Host, ServeAsync)).Thumbprint);

        async Task<SslStream> ServeAsync(Stream stream) => (await tls.AcceptAsync(stream, "peer", default)).Stream;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_check_warns_but_lets_the_server_start(bool isFolder)
    {
        using var certificate = Issue("*.zab", pem => _files.Write("tls/tls.key", pem));
        var folder = Path.GetDirectoryName(_files.Write("tls/tls.crt", certificate.ExportCertificatePem()))!;
        var combined = _files.Write("all.pem", string.Join('\n', Directory.GetFiles(folder).Select(File.ReadAllText)));
        var file = _files.Write("zab.conf", $$"""
            akka.remote.dot-netty.tcp.enable-ssl = on
            {{TlsSettings.Path}} { {{Verify}}, certificate.path = "{{(isFolder ? folder : combined).Escaped()}}" }
            akka.zab { server-id = 1, secret = "0123456789abcdef0123456789abcdef", members = [
              { id = 1, address = "akka.ssl.tcp://zab@{{Host}}:4051" }
              { id = 2, address = "akka.ssl.tcp://zab@zab-1.zab:4051" }
            ] }
            """);

        var check = CertificateCheck.AddTo(
            ServerCheck.Of(GivenSettings.Read(new ServerOptions(file, null, [], null, false))), DateTimeOffset.UtcNow);

        Assert.Empty(check.Problems);
        Assert.Contains(check.Warnings, warning => warning.Contains("is not trusted"));
        Assert.Equal(
            OperatingSystem.IsLinux(),
            check.Warnings.Any(warning => warning.Contains("*.zab, not zab-0.zab (a wildcard needs")));
    }

    [Fact]
    public async Task A_folder_with_the_files_of_a_Kubernetes_secret_is_served()
    {
        using var certificate = Issue("*.zab", pem => _files.Write("tls.key", pem));
        _files.Write("tls.crt", certificate.ExportCertificatePem());
        var ssl = ConfigurationFactory.ParseString($"certificate.path = \"{_files.Folder.Escaped()}\"");
        var port = new Certificates(
            TlsSettings.Read(ssl, null).Own!, "port", asClient: true, NoLogger.Instance, TimeProvider.System);
        using var system = ActorSystem.Create("test");

        await port.StartAsync(system.Scheduler);

        Assert.Equal(certificate.Thumbprint, port.Current().TargetCertificate.Thumbprint);
    }

    private static async Task<bool> AcceptsAsync(X509Certificate2 certificate, string host) =>
        (await HandshakeAsync(host, async stream =>
        {
            var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(certificate);
            return tls;
        })).IsNamed;

    private static async Task<(string Thumbprint, bool IsNamed)> HandshakeAsync(
        string host, Func<Stream, Task<SslStream>> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = new SslStream(await RawSession.DialAsync((IPEndPoint)listener.LocalEndpoint));
        using var accepted = await listener.AcceptTcpClientAsync();
        var serving = serve(accepted.GetStream());
        var isNamed = false;
        await client.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = host,
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
            {
                isNamed = !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
                return certificate is not null;
            },
        });
        await using var server = await serving;
        return (client.RemoteCertificate!.GetCertHashString(), isNamed);
    }

    /// <summary>Issues a certificate for alternative names. A word with an equals sign is the subject.</summary>
    private static X509Certificate2 Issue(string names, Action<string>? saveKey = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        saveKey?.Invoke(key.ExportPkcs8PrivateKeyPem());
        var subject = names.Split(' ').FirstOrDefault(name => name.Contains('='), "CN=server");
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Split(' ').Except([subject]))
        {
            if (IPAddress.TryParse(name, out var address)) alternatives.AddIpAddress(address);
            else alternatives.AddDnsName(name);
        }
        if (names != subject) request.CertificateExtensions.Add(alternatives.Build());
        var now = DateTimeOffset.UtcNow;
        using var signed = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(90));
        // Windows cannot use an ephemeral key for TLS.
        return X509CertificateLoader.LoadPkcs12(signed.Export(X509ContentType.Pkcs12), null);
    }
}
