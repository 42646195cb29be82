using System.Net;

namespace Akka.Zab.Server.Tests.Settings;

public sealed class CertificateCheckTests
{
    private const string ClientPort = "akka.zab.client-port.tls { enabled = on, client-certificates = none }";
    private const string Ssl = "akka.remote.dot-netty.tcp.ssl";

    [Theory]
    [InlineData("good", "", "^$")]
    [InlineData("issuer listed", "", "^$")]
    [InlineData("both listed", "", "^warning .*authorities: .*CN=Issuing.*CN=Root.*$")]
    [InlineData("soon", "", "^warning .*zab.conf, line .* expires in 5 days")]
    [InlineData("expired", ClientPort, "^error .* expired on .*$")]
    [InlineData("expired", $"{Ssl}.certificate.path = FOLDER", "^error .* expired on ")]
    [InlineData("expired", $"{Ssl}.suppress-validation = on", "^warning .* expired on ")]
    [InlineData("early", "", "certificate.path: .* is not valid before ")]
    [InlineData("elsewhere", "", "^$")]
    [InlineData("elsewhere", $"{Ssl}.validate-certificate-hostname = on", "^warning .* 127.0.0.2, not 127.0.0.1")]
    [InlineData("elsewhere", ClientPort, "^warning .* another host")]
    [InlineData("elsewhere", "akka.zab.admin { port = 1, secure = on }", "^warning .* another host")]
    [InlineData("foreign", "", "^warning .* is not trusted.*CN=Other")]
    [InlineData("foreign", $"{Ssl}.suppress-validation = on", "^$")]
    [InlineData("server only", "", "^error .*certificate.path: .* lacks clientAuth.*$")]
    [InlineData("server only", $"{Ssl}.suppress-validation = on", "^error .* lacks clientAuth.*$")]
    [InlineData("server only", $"{Ssl}.require-mutual-authentication = off", "^$")]
    [InlineData("client only", ClientPort, "^error .* lacks serverAuth.$")]
    public async Task A_certificate_that_others_would_refuse_is_reported(string kind, string more, string expected)
    {
        using var files = new FolderOfFiles();
        using var root = new Authority();
        using var issuer = kind == "foreign" ? new Authority("CN=Other") : new Authority("CN=Issuing", root);
        var now = DateTimeOffset.UtcNow;
        var own = issuer.File(issuer.Sign(
            "CN=server", IPAddress.Parse(kind == "elsewhere" ? "127.0.0.2" : "127.0.0.1"),
            now.AddDays(kind switch { "soon" => 5.5, "expired" => -1, _ => 90 }),
            kind switch { "server only" => [Authority.ServerUse], "client only" => [Authority.ClientUse], _ => [] }));
        var authorities = kind.EndsWith("listed", StringComparison.Ordinal) ? issuer.PemFile() : root.PemFile();
        if (kind == "both listed") File.AppendAllText(authorities, $"\n{root.Certificate.ExportCertificatePem()}");
        var file = files.Write("zab.conf", $$"""
            akka.remote.dot-netty.tcp.enable-ssl = on
            {{Ssl}}.certificate { {{Authority.Settings(own)}} }
            {{Ssl}}.authorities = "{{authorities.Escaped()}}"
            akka.zab { server-id = 1, secret = "0123456789abcdef0123456789abcdef", members = [
              { id = 1, address = "akka.ssl.tcp://zab@127.0.0.1:4051" }
              { id = 2, address = "akka.ssl.tcp://zab@127.0.0.1:4052" }
            ] }
            {{more.Replace("FOLDER", $"\"{Path.GetDirectoryName(own)!.Escaped()}\"")}}
            """);

        var check = CertificateCheck.AddTo(
            ServerCheck.Of(GivenSettings.Read(new ServerOptions(file, null, [], null, false))),
            kind == "early" ? now.AddYears(-2) : now);

        var lines = check.Problems.Select(one => $"error {one}").Concat(check.Warnings.Select(one => $"warning {one}"));
        Assert.Matches(expected, string.Join('\n', lines));
        Assert.Equal(check.Problems.Count, (await InProcessCommand.RunAsync("check", file)).ExitCode);
    }
}
