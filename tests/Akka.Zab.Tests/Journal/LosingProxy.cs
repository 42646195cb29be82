using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Tests.Journal;

/// <summary>
/// A proxy for the test's PostgreSQL server. On request it forwards the next statement about the journal of server 1,
/// and drops the reply. A prepared statement has no text, so it is recognized by that parameter.
/// </summary>
internal sealed class LosingProxy : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly int server;
    private int armed;
    private int generation;

    public LosingProxy(int server)
    {
        this.server = server;
        listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    /// <summary>True once a reply was dropped.</summary>
    public bool HasLost { get; private set; }

    public void LoseNextCommit() => Volatile.Write(ref armed, 1);

    /// <summary>Drops all further bytes of the open connections without closing them, as a dead host does.</summary>
    public void Silence() => Interlocked.Increment(ref generation);

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptTcpClientAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var accepted = client;
        using var database = new TcpClient();
        await database.ConnectAsync(IPAddress.Loopback, server);
        var (near, far) = (client.GetStream(), database.GetStream());
        var openedIn = Volatile.Read(ref generation);
        var answers = PumpAsync(far, near, IsSilent, _ => false);
        var requests = PumpAsync(
            near, far, IsSilent, bytes => bytes.IndexOf("zab-1"u8) >= 0 && Interlocked.Exchange(ref armed, 0) == 1);
        await Task.WhenAny(answers, requests);
        if (IsSilent())
            await Task.WhenAll(answers, requests);

        bool IsSilent() => openedIn != Volatile.Read(ref generation);
    }

    private async Task PumpAsync(
        NetworkStream from, NetworkStream to, Func<bool> isSilent, Func<ReadOnlySpan<byte>, bool> loses)
    {
        var buffer = new byte[64 << 10];
        try
        {
            while (await from.ReadAsync(buffer) is > 0 and var count)
            {
                if (isSilent())
                    continue;
                if (loses(buffer.AsSpan(0, count)))
                {
                    // Close the client's side first, so that no reply gets through.
                    from.Socket.Shutdown(SocketShutdown.Both);
                    from.Close();
                    await to.WriteAsync(buffer.AsMemory(0, count));
                    HasLost = true;
                    await to.ReadAtLeastAsync(buffer, 1, throwOnEndOfStream: false);
                    return;
                }

                await to.WriteAsync(buffer.AsMemory(0, count));
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // One side has closed, so close the other.
        }
    }
}
