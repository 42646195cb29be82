using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Tests.Settings;

public sealed class ResolvedNamesTests
{
    [Theory]
    [InlineData("127.0.0.1", true, true, true)]
    [InlineData("127.0.0.1", false, true, false)]
    [InlineData("127.0.0.9", true, true, false)]
    [InlineData("127.0.0.1", true, false, false)]
    public async Task A_trusted_certificate_may_name_the_address_of_the_dialled_host(string certified, bool resolves, bool isTrusted, bool isAccepted)
    {
        using Authority issuer = new(), other = new("CN=Other");
        var own = new OwnCertificate(issuer.Sign("CN=server", IPAddress.Parse(certified), null, []), []);
        var settings = new TlsSettings
        {
            Own = () => own,
            SuppressValidation = false,
            Mutual = false,
            ValidateHostname = true,
            MatchResolvedNames = resolves,
            Validator = null,
            Authorities = (isTrusted ? issuer : other).PemFile(),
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
            Record.ExceptionAsync(() => tls.ConnectAsync(outbound.GetStream(), new Address("ssl.tcp", "zab", "localhost", 1), default)),
            Record.ExceptionAsync(() => tls.AcceptAsync(inbound.GetStream(), "peer", default)));

        Assert.Equal(isAccepted, failures[0] is null);
    }
}
