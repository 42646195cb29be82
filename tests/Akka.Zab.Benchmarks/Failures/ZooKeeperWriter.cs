using System.Net;
using System.Net.Sockets;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>
/// Writes over ZooKeeper's protocol. It waits for each reply, because a server either answers or closes the connection.
/// After a disconnect it opens a new session at the same server, without the back-off of the client libraries.
/// </summary>
internal sealed class ZooKeeperWriter(IPEndPoint server) : Writer
{
    private const int SessionTimeoutMs = 40_000;

    // A ZooKeeper that is starting to serve can leave a handshake unanswered.
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(1);

    private readonly string path = $"/writer-{server.Port}";
    private RawSession? session;
    private int disconnects;

    public override int Disconnects => disconnects;

    public override void Dispose()
    {
        session?.Dispose();
        session = null;
    }

    protected override async Task<bool> TryWriteAsync()
    {
        var wasConnected = session is not null;
        try
        {
            if (session is null)
            {
                session = new RawSession(await RawSession.DialAsync(server));
                await session.ConnectAsync(SessionTimeoutMs).WaitAsync(HandshakeTimeout);
            }

            var error = await session.SetAsync(path, [1]);
            return (error == Replies.NoNode ? await session.CreateAsync(path) : error) == 0;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or TimeoutException)
        {
            if (wasConnected)
                disconnects++;
            Dispose();
            return false;
        }
    }
}
