namespace Akka.Zab.Server.Tests.Settings;

public sealed class ServerSummaryTests
{
    [Theory]
    [InlineData("host = \"127.0.0.1\"", true, "HTTP")]
    [InlineData("secure = on", true, "HTTPS")]
    [InlineData("host = \"0.0.0.0\"", true, "HTTPS")]
    [InlineData("host = \"0.0.0.0\"", false, "HTTP")]
    public void The_HTTP_port_is_listed_with_its_protocol(string admin, bool hasCertificate, string protocol)
    {
        using var files = new FolderOfFiles();
        files.Write("server.pem", "");
        var certificate = hasCertificate ? "akka.remote.dot-netty.tcp.ssl.certificate.path = server.pem" : "";
        var file = files.Write("zab.conf", $"akka.zab.admin {{ port = 8123, {admin} }}\n{certificate}");

        var line = Assert.Single(ServerSummary.Of(FolderOfFiles.Read(file)), text => text.Contains(":8123"));

        Assert.StartsWith($"  {protocol} ", line);
    }
}
