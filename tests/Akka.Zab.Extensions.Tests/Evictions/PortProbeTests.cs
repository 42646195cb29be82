using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>A probe has half a second, so a busy machine may need another one to see a closed port.</summary>
public sealed class PortProbeTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public PortProbeTests() => _listener.Start();

    private Address Listening => At(((IPEndPoint)_listener.LocalEndpoint).Port);

    public void Dispose() => _listener.Dispose();

    [Fact]
    public Task A_port_that_refuses_is_closed() => IsClosedAsync(At(FreePorts.One()));

    [Fact]
    public async Task The_port_of_a_paused_process_is_open() => Assert.False(await PortProbe.IsClosedAsync(Listening));

    [Fact]
    public async Task A_proxy_that_accepts_and_closes_is_closed()
    {
        using var stop = new CancellationTokenSource();
        _ = Task.Run(async () =>
        {
            while (true) (await _listener.AcceptSocketAsync(stop.Token)).Dispose();
        });

        await IsClosedAsync(Listening);

        await stop.CancelAsync();
    }

    [Fact]
    public async Task A_closed_port_counts_only_while_the_peer_lacks_its_permit()
    {
        var port = new PeerPort(At(FreePorts.One()), TimeSpan.FromSeconds(12), static () => { });
        var now = TimeSpan.Zero;

        await Poll.UntilAsync(() => port.SeemsClosed(true, true, now += TimeSpan.FromMilliseconds(100)), Hang.Limit);

        port.HungUpAt = now;
        Assert.False(port.SeemsClosed(isSuspected: false, isUnreachable: true, now));
    }

    private static Address At(int port) => new("akka.tcp", "orders", "127.0.0.1", port);

    private static Task IsClosedAsync(Address node) => Poll.UntilAsync(() => PortProbe.IsClosedAsync(node), Hang.Limit);
}
