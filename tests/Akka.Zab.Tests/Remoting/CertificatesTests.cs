using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.IO;
using Akka.Remote.Transport.DotNetty;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Loading and renewing certificates from files, folders, stores and application code.</summary>
public sealed class CertificatesTests : IAsyncLifetime
{
    private const string Log = "akka.stdout-loglevel = OFF, akka.loglevel = INFO";

    private readonly Authority _root;
    private readonly Authority _issuing;
    private readonly ActorSystem _system = ActorSystem.Create("test", Log);
    private readonly LogLines _log = new();

    public CertificatesTests()
    {
        _root = new Authority();
        _issuing = new Authority("CN=Issuing", _root);
    }

    public Task InitializeAsync()
    {
        _log.Listen(_system);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _issuing.Dispose();
        _root.Dispose();
    }

    private static Task<End> OpenAsync(ActorSystem system, string certificate, string more = "") => End.OpenAsync(
        system, $"enable-ssl = on, ssl.require-mutual-authentication = off\nssl.certificate {{ {certificate} }}\n{more}");

    /// <summary>
    /// The subject that a port presents to a client that trusts only the root CA; empty if the client refuses it.
    /// </summary>
    private async Task<string> PresentedByAsync(End end)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, end.Address.Port!.Value);
        await using var tls = new SslStream(client.GetStream());
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.Add(_root.Certificate);
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "127.0.0.1",
                CertificateChainPolicy = policy,
            });
            return tls.RemoteCertificate!.Subject;
        }
        catch (System.Security.Authentication.AuthenticationException)
        {
            return "";
        }
    }

    private string File(string subject, string name = "server.p12", params string[] uses)
    {
        using var certificate = _issuing.Sign(subject, null, uses);
        return _issuing.File(certificate, name);
    }

    [Fact]
    public async Task A_file_is_presented_with_its_chain_and_a_renewal_applies_to_the_next_connection()
    {
        var file = File("CN=first");
        await using var end = await OpenAsync(_system, Authority.Settings(file));
        Assert.Equal("CN=first", await PresentedByAsync(end));
        await _log.ExpectAsync("The certificate \"CN=first\" of remoting is valid until ");
        File("CN=second");
        Assert.Equal("CN=second", await PresentedByAsync(end));
        await _log.ExpectAsync("The certificate \"CN=second\" of remoting is valid until ");
        // The file is only partly written.
        await System.IO.File.WriteAllBytesAsync(file, (await System.IO.File.ReadAllBytesAsync(file))[..500]);
        Assert.Equal("CN=second", await PresentedByAsync(end));
        await _log.ExpectAsync("A new certificate for remoting cannot be used, and the old one stays: ");
    }

    [Fact]
    public async Task A_PEM_file_may_be_UTF16_with_CRLF()
    {
        using var certificate = _issuing.Sign("CN=pem");
        using var key = certificate.GetECDsaPrivateKey()!;
        var text = string.Join("\r\n",
            certificate.ExportCertificatePem(), _issuing.Certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        var file = _root.Write("server.pem", [.. System.Text.Encoding.Unicode.Preamble, .. System.Text.Encoding.Unicode.GetBytes(text)]);
        await using var end = await OpenAsync(_system, $"path = \"{file.Escaped()}\"");
        Assert.Equal("CN=pem", await PresentedByAsync(end));
    }

    [Fact]
    public async Task A_certificate_from_a_folder_is_presented_with_its_chain()
    {
        var folder = Path.GetDirectoryName(File("CN=folder"))!;
        await using var end = await OpenAsync(_system, Authority.Settings(folder));
        Assert.Equal("CN=folder", await PresentedByAsync(end));
    }

    [Theory]
    [InlineData("common-name = stored")]
    [InlineData("use-thumbprint-over-file = on, thumbprint = \"THUMBPRINT\"")]
    public async Task A_certificate_is_found_in_a_store_by_thumbprint_or_common_name(string setting)
    {
        using var certificate = _root.Sign("CN=stored");
        using var store = new X509Store($"zab{Guid.NewGuid():N}", StoreLocation.CurrentUser);
        store.Open(OpenFlags.ReadWrite);
        store.Add(certificate);
        try
        {
            await using var end = await OpenAsync(
                _system, $"store-name = {store.Name}, {setting.Replace("THUMBPRINT", certificate.Thumbprint)}");
            Assert.Equal("CN=stored", await PresentedByAsync(end));
        }
        finally
        {
            store.Remove(certificate);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_applications_setup_takes_precedence_over_the_settings(bool fromSource)
    {
        using var certificate = _root.Sign("CN=program");
        var setup = fromSource
            ? DotNettySslSetup.FromSource(TlsCertificateSource.FromCallback(() => certificate), false, false, false, null)
            : new DotNettySslSetup(certificate, false, false);
        var system = ActorSystem.Create("program", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(Log)), setup));
        await using (var end = await OpenAsync(system, Authority.Settings(File("CN=settings"))))
            Assert.Equal("CN=program", await PresentedByAsync(end));
        await system.Terminate();
    }

    [Fact]
    public async Task A_certificate_that_the_applications_callback_rejects_is_reported_as_rejected()
    {
        using var certificate = _root.Sign("CN=unwanted");
        var setup = new DotNettySslSetup(certificate, false, false, (_, _, _, _, _) => false);
        using var system = ActorSystem.Create("program", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(Log)), setup));
        await using var end = await OpenAsync(system, "");

        var failure = await Assert.ThrowsAsync<Remote.Transport.InvalidAssociationException>(() => end.ConnectAsync(end.Address));

        Assert.EndsWith("The certificate \"CN=unwanted\" was rejected by the application's validation callback.", failure.Message);
    }

    [Fact]
    public async Task A_certificate_without_clientAuth_is_refused_at_start_with_mutual_TLS()
    {
        var certificate = Authority.Settings(File("CN=public", uses: Authority.ServerUse));
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(
            () => OpenAsync(_system, certificate, "ssl.require-mutual-authentication = on"));
        Assert.StartsWith("The certificate \"CN=public\" is for servers only, and with mutual TLS ", refusal.Message);
        await using var end = await OpenAsync(_system, certificate);
        Assert.Equal("CN=public", await PresentedByAsync(end));
    }

    [Theory]
    [InlineData("path = \"/nowhere/server.p12\"", "certificate.path: /nowhere/server.p12 cannot be read: ")]
    [InlineData("path = \"\"", "akka.remote.dot-netty.tcp.enable-ssl is on, but ")]
    [InlineData("use-thumbprint-over-file = on, thumbprint = abc", "certificate.thumbprint: the store My has no certificate")]
    [InlineData("path = x, store-location = nowhere", "certificate.store-location must be local-machine or current-user")]
    [InlineData("path = x, flags = [none]", "certificate.flags: none is not one of ")]
    public async Task An_invalid_setting_is_named_in_the_error(string certificate, string expected)
    {
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => OpenAsync(_system, certificate));
        Assert.Contains(expected, refusal.Message);
    }

    [Fact]
    public async Task The_log_warns_of_a_certificate_that_expires_within_30_days()
    {
        using var certificate = _root.Sign("CN=soon", DateTimeOffset.UtcNow.AddDays(10).AddHours(1));
        await using var end = await OpenAsync(
            _system, Authority.Settings(_root.File(certificate)));
        await _log.ExpectAsync("The certificate \"CN=soon\" of remoting expires in 10 days, on ");
    }
}
