using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Transport;
using Akka.Zab.Server.Cli.Connections;

namespace Akka.Zab.Server.Tests.Operation;

public sealed class CommandTlsTests(SecuredServer server) : IClassFixture<SecuredServer>
{
    private static readonly DateTimeOffset _yesterday = DateTimeOffset.UtcNow.AddDays(-1);

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_superuser_needs_only_its_certificate()
    {
        await server.Admin.CreateAsync("/private", [], acl: Acl.Creator);

        var output = await server.RunAsync("admin status && admin backup saved && admin lock /private/lock -- echo locked");

        Assert.Matches("(?s)standalone.*Saved and verified.*locked", output);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Status_names_the_cause_beside_a_healthy_server()
    {
        var json = JsonNode.Parse(await server.RunAsync($"admin status --json --servers {server.Secure},{server.Plain}"))!;

        Assert.Equal(["standalone", "TLS error"], json.AsArray().Select(one => $"{one!["role"]}"));
        Assert.Contains("does not use TLS", $"{json[1]!["error"]}");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_standalone_server_cannot_stop() =>
        Assert.Contains("standalone", await server.RunAsync("admin status --can-stop 1", 1));

    [Fact]
    public Task Plaintext_on_the_TLS_port_is_named() => FailsAsync(null, "requires TLS");

    [Fact]
    public async Task An_unacceptable_server_certificate_is_named()
    {
        using var other = new Authority("CN=Other");
        var valid = Tls(server.Authority.Sign("CN=client"));
        await FailsAsync(new ClientTls([other.Certificate]), "untrusted CA \"CN=Root\"");
        await FailsAsync(new ClientTls(new ClientTlsFiles(null, null)), "with --ca");
        await FailsAsync(valid with { ServerName = "zab9" }, "is for 127.0.0.1, not for the name zab9");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task An_expired_server_certificate_is_named_and_does_not_replace_its_successor()
    {
        var (authority, port) = (server.Authority, FreePorts.Of(1)[0]);
        var (expired, tls) = (authority.Sign("CN=old", _yesterday), Tls(authority.Sign("CN=client")));
        await using var other = await AdminServer.StartAsync($$"""
            akka.zab.client-port.tls {
              enabled = on, host = "127.0.0.1", port = {{port}}, client-certificates = none
              certificate { path = "{{authority.File(expired, "other.p12")}}", password = {{Authority.Password}} }
            }
            """);
        await FailsAsync(tls, "its certificate \"CN=old\" expired on", $"127.0.0.1:{port}");

        var elsewhere = authority.Sign("CN=elsewhere", IPAddress.Parse("127.0.0.2"), null, []);
        foreach (var renewed in (X509Certificate2[])[authority.Sign("CN=new"), expired, elsewhere])
        {
            authority.File(renewed, "other.p12");
            await using var stream = await authority.DialAsync(new IPEndPoint(IPAddress.Loopback, port), null);
            Assert.Equal("CN=new", stream.RemoteCertificate!.Subject);
        }
    }

    [Fact]
    public async Task An_unacceptable_client_certificate_is_named()
    {
        using var other = new Authority("CN=Other");
        await FailsAsync(new ClientTls([server.Authority.Certificate]), "requires a client certificate");
        await FailsAsync(Tls(other.Sign("CN=client")), "rejected the client certificate \"CN=client\" from the CA \"CN=Other\"");
        await FailsAsync(Tls(server.Authority.Sign("CN=old", _yesterday)), "the client certificate \"CN=old\" expired on");
    }

    [Fact]
    public async Task A_session_skips_a_server_with_which_TLS_fails()
    {
        var tls = Tls(server.Authority.Sign("CN=client"));
        await using var client = await ConnectAsync($"{server.Plain},{server.Secure}", tls);

        Assert.Contains(new Identity("x509", "CN=client"), await client.WhoAmIAsync());
    }

    private ClientTls Tls(X509Certificate2 own) => new(new ClientTlsFiles(
        () => [server.Authority.Certificate], () => SslStreamCertificateContext.Create(own, null, offline: true)));

    private async Task FailsAsync(ClientTls? tls, string cause, string? address = null) => Assert.Contains(
        cause, (await Assert.ThrowsAsync<RefusedException>(
            () => ConnectAsync(address ?? server.Secure, tls).WaitAsync(Hang.Limit))).Message);

    // Without a timeout, only the diagnosis can end the attempt.
    private static Task<ZabClient> ConnectAsync(string servers, ClientTls? tls) => SessionConnector.ConnectAsync(
        servers,
        new ZabClientOptions { Tls = tls?.CreateOptions(), Shuffle = false, ConnectTimeout = Timeout.InfiniteTimeSpan },
        tls, CancellationToken.None);
}
