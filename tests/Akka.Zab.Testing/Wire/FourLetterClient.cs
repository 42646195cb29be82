using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Akka.Zab.Testing;

/// <summary>Sends ZooKeeper's four-letter commands, such as <c>srvr</c>, to either kind of server.</summary>
public static class FourLetterClient
{
    /// <summary>Returns the answer.</summary>
    /// <param name="endpoint">The client port.</param>
    /// <param name="word">The command.</param>
    /// <param name="timeout"><see cref="FrameStream.DefaultTimeout"/> by default.</param>
    /// <param name="tls">For a port with TLS.</param>
    public static async Task<string> AskAsync(
        IPEndPoint endpoint, string word, TimeSpan? timeout = null, SslClientAuthenticationOptions? tls = null)
    {
        using var limit = new CancellationTokenSource(timeout ?? FrameStream.DefaultTimeout);
        await using var plain = await RawSession.DialAsync(endpoint, limit.Token);
        await using var stream = tls is null ? plain : new SslStream(plain);
        if (tls is not null) await ((SslStream)stream).AuthenticateAsClientAsync(tls, limit.Token);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(word), limit.Token);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(limit.Token);
    }

    /// <summary>Returns the answer, or null if the server is unreachable or does not finish answering in time.</summary>
    public static async Task<string?> TryAskAsync(
        IPEndPoint endpoint, string word, TimeSpan timeout, SslClientAuthenticationOptions? tls = null)
    {
        try
        {
            return await AskAsync(endpoint, word, timeout, tls);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Asks a server on loopback. Returns null if it is unreachable or does not finish answering in 5 seconds.</summary>
    /// <remarks>A starting ZooKeeper may answer that it does not serve yet, and then never close the connection.</remarks>
    public static Task<string?> TryAskAsync(int port, string word) =>
        TryAskAsync(new IPEndPoint(IPAddress.Loopback, port), word, TimeSpan.FromSeconds(5));

    /// <summary>Waits up to 90 seconds for a server on loopback to serve, and returns its version.</summary>
    /// <param name="port">Its client port.</param>
    /// <param name="failure">Returns why the server will never serve, or null.</param>
    public static async Task<string> WaitUntilServingAsync(int port, Func<string?>? failure = null)
    {
        var status = await Poll.ForAsync(
            () => failure?.Invoke() is { } why ? throw new InvalidOperationException(why) : TryAskAsync(port, "srvr"),
            static answer => answer?.Contains("\nMode:", StringComparison.Ordinal) == true,
            Hang.Limit,
            intervalMs: 100);
        return status!.Split(' ', ',', '-', '\n')[2];
    }
}
