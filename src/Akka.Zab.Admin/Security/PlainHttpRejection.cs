using System.Text;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.Admin.Security;

/// <summary>Answers whoever asks a port with TLS without it. Otherwise he would only see that the connection ends.</summary>
internal static class PlainHttpRejection
{
    const byte Handshake = 22;

    static readonly TimeSpan _patience = TimeSpan.FromSeconds(10);

    static readonly byte[] _answer = Answer("This port takes only TLS: ask again with https:// instead of http://.\n");

    /// <summary>Passes a connection on if it begins with a handshake.</summary>
    public static async Task RefuseAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using (var limit = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed))
        {
            limit.CancelAfter(_patience);
            try
            {
                var input = connection.Transport.Input;
                var begin = await input.ReadAsync(limit.Token).ConfigureAwait(false);
                var isPlain = !begin.Buffer.IsEmpty && begin.Buffer.FirstSpan[0] != Handshake;
                // Nothing is taken: whoever comes next reads it again.
                input.AdvanceTo(begin.Buffer.Start);
                if (isPlain) await connection.Transport.Output.WriteAsync(_answer, limit.Token).ConfigureAwait(false);
                if (isPlain || begin.IsCompleted) return;
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
        await next(connection).ConfigureAwait(false);
    }

    static byte[] Answer(string text) => Encoding.ASCII.GetBytes(
        $"HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: {text.Length}\r\nConnection: close\r\n\r\n{text}");
}
