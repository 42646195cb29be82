using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Jute;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Handles a connection's first message, which is either a four-letter word or a connect request.</summary>
internal sealed class ConnectionHandshake(
    IDuplexPipe transport, ConnectionLimits limits, PortServices services, AnswerWord words, Action<string> onRefused)
{
    private ConnectRequest? _request;

    /// <summary>The ALPN name of a handshake that only tests whether a port uses TLS, and is not logged.</summary>
    public static ReadOnlySpan<byte> TlsProbeProtocol => "zab-probe"u8;

    private static ReadOnlySpan<byte> TlsHandshakeRecord => [0x16, 0x03];

    /// <summary>
    /// Reads the connect request. Returns null if the connection should close: it sent a four-letter word, which is answered
    /// here, or something invalid, or nothing in time.
    /// </summary>
    public async Task<Connect?> ReadAsync(ConnectionState state)
    {
        var input = transport.Input;
        using var timeout = new Timer(
            _ => state.Guard(input.CancelPendingRead), null, limits.StallTimeout, Timeout.InfiniteTimeSpan);
        while (true)
        {
            var result = await input.ReadAsync().ConfigureAwait(false);
            if (result.IsCanceled) return null;
            var rest = result.Buffer;
            if (FourLetterWords.TryParse(rest, out var word))
            {
                // The answer is null while the word's argument is incomplete.
                if (words(new WordCommand(word, FourLetterWords.ReadArgument(word, rest))) is { } answer)
                {
                    await SendAsync(await answer.ConfigureAwait(false)).ConfigureAwait(false);
                    return null;
                }
            }
            else if (transport is not TlsTransport && rest.FirstSpan.StartsWith(TlsHandshakeRecord))
            {
                if (rest.FirstSpan.IndexOf(TlsProbeProtocol) >= 0) return null;
                onRefused(
                    "is refused: it uses TLS, and this port does not. Connect it to the port of "
                    + "akka.zab.client-port.tls, or turn TLS off in the client");
                return null;
            }
            else if (TryDecode(ref rest, out _request))
            {
                input.AdvanceTo(rest.Start);
                // Only ZabClient announces the extensions, and it reads every frame that has arrived.
                if (_request is { KnowsExtensions: true }) (transport as TlsTransport)?.ShareRecords();
                return _request?.ToConnect();
            }

            // No connect request is this long, and a connection without a session has no share of the budget.
            if (result.IsCompleted || rest.Length > LargeRequestGate.Threshold) return null;
            input.AdvanceTo(rest.Start, result.Buffer.End);
        }
    }

    /// <summary>Writes the response for an attached session, without flushing it.</summary>
    public void Accept(Connected connected) =>
        ConnectResponse.Accept(transport.Output, connected, _request!.KnowsReadOnly, _request.KnowsExtensions, limits.MaxFrame);

    /// <summary>Writes the response for an expired session, without flushing it.</summary>
    public void RejectExpired() => ConnectResponse.Invalid(transport.Output, _request!.KnowsReadOnly);

    /// <summary>Returns false while the first frame is incomplete. The request is null if the frame is invalid.</summary>
    private bool TryDecode(ref ReadOnlySequence<byte> received, out ConnectRequest? request)
    {
        using var frames = new FrameReader(limits.MaxFrame, LongSetWatches.MaxLength);
        var found = frames.TryRead(ref received, out var frame);
        request = found == FrameReader.Found.Frame ? ConnectRequest.Decode(frame) : null;
        return found != FrameReader.Found.Incomplete;
    }

    /// <summary>Sends a word's answer in chunks, each with its own timeout, so that only a stalled client is dropped.</summary>
    private async Task SendAsync(string answer)
    {
        using var dropped = new CancellationTokenSource();
        var account = new OutputBudget.Account(services.Outputs, () => Drop(dropped));
        if (answer.Length > limits.ReplyBuffer) account.Add([new ClientOutput(0, 0, new PathsReply([answer]))]);
        try
        {
            var encoder = Encoding.UTF8.GetEncoder();
            for (var rest = answer.AsMemory(); !rest.IsEmpty;)
            {
                var length = Math.Min(limits.ReplyBuffer, rest.Length);
                encoder.Convert(rest.Span[..length], transport.Output, flush: length == rest.Length, out _, out _);
                using var timeout = CancellationTokenSource.CreateLinkedTokenSource(dropped.Token);
                timeout.CancelAfter(limits.StallTimeout);
                await transport.Output.FlushAsync(timeout.Token).ConfigureAwait(false);
                rest = rest[length..];
            }
        }
        finally
        {
            account.Clear();
        }
    }

    private static void Drop(CancellationTokenSource sending)
    {
        try
        {
            sending.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The answer was sent meanwhile.
        }
    }
}
