using System.Net;
using System.Net.Sockets;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Migration;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class RefusedConnectionTests
{
    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public void A_probe_outlasts_the_delay_of_a_refusal(bool isWindows, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), RefusedConnections.Extend(TimeSpan.FromSeconds(1), isWindows));

    [Fact]
    public async Task A_closed_port_is_reported_as_refused()
    {
        // The port must not be bound: macOS would then drop the attempt instead of refusing it.
        var port = new DnsEndPoint("127.0.0.1", FreePorts.One());

        var error = await Assert.ThrowsAsync<SocketException>(
            () => QuorumConnection.ConnectAsync(port, TimeSpan.FromMinutes(1), CancellationToken.None));

        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }
}
