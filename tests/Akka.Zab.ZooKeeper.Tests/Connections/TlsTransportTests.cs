using System.Diagnostics.Tracing;
using System.Net;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using Akka.Zab.ZooKeeper.Connections;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

public sealed class TlsTransportTests
{
    [Fact]
    public async Task An_idle_connection_has_no_read_buffer()
    {
        using var ca = new Authority();
        using var certificate = ca.Sign("CN=server");
        var log = new LimitedLog(NoLogger.Instance, TimeProvider.System);
        var certificates = new Certificates(
            () => new OwnCertificate(certificate, []), "the port", false, NoLogger.Instance, TimeProvider.System);
        var options = new TlsOptions(certificates, new Trust("", "", "", log), ClientCertificates.None, false, log);
        using var listener = new GuardedListener(new IPEndPoint(IPAddress.Loopback, 0), _ => true, _ => { });
        var dialing = ca.DialAsync(listener.Endpoint, null);
        await using var connection = await listener.AcceptAsync();
        await using var tls = await TlsTransport.AcceptAsync(connection!, options, "client", TestClient.Patience);
        await using var client = await dialing;

        using var rentals = new Rentals();
        var reading = tls!.Input.ReadAsync();
        Assert.Equal(0, rentals.Bytes);

        await client.WriteAsync(new byte[3]);
        Assert.Equal(3, (await reading).Buffer.Length);
    }

    /// <summary>Counts the bytes that the creating thread rents from array pools.</summary>
    private sealed class Rentals : EventListener
    {
        private readonly Thread _thread = Thread.CurrentThread;

        public int Bytes { get; private set; }

        protected override void OnEventSourceCreated(EventSource source)
        {
            if (source.Name == "System.Buffers.ArrayPoolEventSource") EnableEvents(source, EventLevel.Verbose);
        }

        protected override void OnEventWritten(EventWrittenEventArgs written)
        {
            if (Thread.CurrentThread != _thread || written.EventName != "BufferRented") return;
            Bytes += (int)written.Payload![1]!;
        }
    }
}
