using Akka.Actor;
using Akka.Zab.Hosting;

namespace Akka.Zab.Actors.Tests.Clusters;

public sealed class JoinProblemTests
{
    [Theory]
    [InlineData("tcp", "Plain Plain", null)]
    [InlineData("ssl.tcp", "Tls Unreachable", null)]
    [InlineData("tcp", "Silent Unreachable", null)]
    [InlineData("tcp", "", null)]
    [InlineData("tcp", "Unreachable Unreachable", "NoRoute")]
    [InlineData("tcp", "Unreachable Tls", "TlsOnOneSide")]
    [InlineData("ssl.tcp", "Silent Plain", "TlsOnOneSide")]
    [InlineData("ssl.tcp", "Untrusted", "Certificate")]
    [InlineData("ssl.tcp", "Unreachable Refusing", "Certificate")]
    public void Only_a_cause_that_a_probe_shows_is_named(string scheme, string ports, string? cause)
    {
        var probes = ports.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(port => new SeedProbe(AddressOf(scheme), Enum.Parse<PortState>(port)));

        Assert.Equal(cause, JoinProblem.OfProbes([.. probes], AddressOf(scheme))?.Cause.ToString());
    }

    [Theory]
    [InlineData("tcp", "tcp", null)]
    [InlineData("ssl.tcp", "ssl.tcp", null)]
    [InlineData("ssl.tcp", "tcp", "The server zab1:4051 uses TLS")]
    [InlineData("tcp", "ssl.tcp", "It uses TLS")]
    public void The_servers_addresses_show_which_side_has_TLS(string server, string node, string? start) =>
        Assert.Equal(start, JoinProblem.OfAnswer([AddressOf(server)], AddressOf(node))?.Text[..start!.Length]);

    private static Address AddressOf(string scheme) => Address.Parse($"akka.{scheme}://orders@zab1:4051");
}
