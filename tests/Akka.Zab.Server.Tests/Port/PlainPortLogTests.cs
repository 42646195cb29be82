using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Server.Cli.Connections;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Server.Tests.Port;

public sealed class PlainPortLogTests
{
    [Fact]
    public async Task A_TLS_client_is_logged_once_and_probes_are_not()
    {
        var log = new Warnings();
        await using var port = await ClientPort.OpenAsync(
            new PortSettings("127.0.0.1", 0, 0, [FourLetterWord.Ruok], new ConnectionLimits(), 0), new PortServices(),
            Task.FromResult<IActorRef>(ActorRefs.Nobody), (_, _, _, _) => Task.FromResult<ServerSnapshot?>(null), log);
        var address = new DnsEndPoint("127.0.0.1", port.Endpoint.Port);

        using (var silent = new TcpClient()) await silent.ConnectAsync(port.Endpoint);
        // The port closes without an answer, so the command goes on to probe it with TLS.
        await WordClient.AskAsync(address, "GET / HTTP/1.0\r\n\r\n", null, Hang.Limit, CancellationToken.None);
        Assert.Empty(log.Lines);

        var tls = new ClientTls(authorities: []);
        for (var i = 0; i < 3; i++)
            await WordClient.AskAsync(address, "ruok", tls, Hang.Limit, CancellationToken.None);
        Assert.Matches(@"^The client 127\.0\.0\.1:\d+ is refused: it uses TLS", Assert.Single(log.Lines));
    }

    private sealed class Warnings() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            Lines.Enqueue($"{message}");
    }
}
