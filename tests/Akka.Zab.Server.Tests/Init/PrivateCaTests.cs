using Akka.Zab.Server.Cli.Init;

namespace Akka.Zab.Server.Tests.Init;

public sealed class PrivateCaTests
{
    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("127.0.0.2", true)]
    [InlineData("::1", true)]
    [InlineData("localhost", true)]
    [InlineData("192.0.2.7", false)]
    [InlineData("zab1.example.com", false)]
    public void Only_a_local_server_is_certified_for_the_loopback_names(string host, bool isLocal)
    {
        using var ca = new PrivateCa(DateTimeOffset.UtcNow, days: 1);
        using var certificate = ca.Issue("server 1", host);

        Assert.True(certificate.MatchesHostname(host));
        Assert.All(["localhost", "127.0.0.1", "::1"], name => Assert.Equal(isLocal, certificate.MatchesHostname(name)));
    }
}
