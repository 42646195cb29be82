using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Tests.Settings;

public sealed class QuorumTrustTests
{
    [Theory]
    [InlineData("127.0.0.1", true, true, true)]
    [InlineData("127.0.0.1", false, true, false)]
    [InlineData("127.0.0.9", true, true, false)]
    [InlineData("127.0.0.1", true, false, false)]
    public async Task A_trusted_certificate_may_name_the_address_of_the_dialled_host(
        string certified, bool resolves, bool isTrusted, bool isAccepted)
    {
        using Authority issuer = new(), other = new("CN=Other");
        using var certificate = issuer.Sign("CN=server", IPAddress.Parse(certified), null, []);

        Assert.Equal(isAccepted, await IsAcceptedAsync(certificate, (isTrusted ? issuer : other).PemFile(), resolves));
    }

    /// <summary>CVE-2026-24281 and CVE-2026-59969.</summary>
    [Theory]
    [InlineData(true, true, true), InlineData(true, false, false), InlineData(false, true, false)]
    public async Task A_certificate_may_have_the_name_of_the_dialled_address_only_with_reverse_DNS(
        bool resolves, bool reverses, bool isAccepted)
    {
        using var files = new FolderOfFiles();
        var name = (await Dns.GetHostEntryAsync(IPAddress.Loopback)).HostName;
        using var certificate = SelfSigned(days: 1, name);
        var store = files.Write("trusted.pem", certificate.ExportCertificatePem());

        Assert.Equal(isAccepted, await IsAcceptedAsync(certificate, store, resolves, "127.0.0.1", reverses));
    }

    [Fact]
    public async Task Self_signed_certificates_with_one_subject_are_trusted_if_listed_and_valid()
    {
        using var files = new FolderOfFiles();
        X509Certificate2[] listed = [SelfSigned(days: 1), SelfSigned(days: 1), SelfSigned(days: -1)];
        var store = files.Write("trusted.pem", new X509Certificate2Collection(listed).ExportCertificatePems());

        var accepted = await Task.WhenAll(listed.Append(SelfSigned(days: 1)).Select(one => IsAcceptedAsync(one, store, resolves: false)));

        Assert.Equal([true, true, false, false], accepted);
    }

    private static X509Certificate2 SelfSigned(int days, string name = "localhost")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(days));
        // TLS on Windows cannot use a key that exists only in memory.
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }

    private static async Task<bool> IsAcceptedAsync(
        X509Certificate2 certificate, string authorities, bool resolves, string host = "localhost",
        bool reverses = true)
    {
        var own = new OwnCertificate(certificate, []);
        var settings = new TlsSettings
        {
            Own = () => own,
            SuppressValidation = false,
            Mutual = false,
            ValidateHostname = true,
            MatchResolvedNames = resolves,
            ReverseDnsLookup = reverses,
            Validator = null,
            Authorities = authorities,
            AuthoritiesPassword = "",
            Revoked = "",
        };
        var tls = new Tls(settings, NoLogger.Instance);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var outbound = new TcpClient();
        await outbound.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var inbound = await listener.AcceptTcpClientAsync();

        var failures = await Task.WhenAll(
            Record.ExceptionAsync(
                () => tls.ConnectAsync(outbound.GetStream(), new Address("ssl.tcp", "zab", host, 1), default)),
            Record.ExceptionAsync(() => tls.AcceptAsync(inbound.GetStream(), "peer", default)));

        return failures[0] is null;
    }
}
