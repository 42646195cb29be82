using System.Buffers;
using System.IO.Pipelines;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Adds TLS to a connection's pipes.</summary>
internal sealed class TlsTransport : IDuplexPipe, IAsyncDisposable
{
    readonly FramedSslStream _stream;
    readonly ConnectionContext _connection;
    readonly TimeSpan _timeout;

    TlsTransport(FramedSslStream stream, ConnectionContext connection, TimeSpan timeout)
    {
        (_stream, _connection, _timeout) = (stream, connection, timeout);
        Input = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 16 * 1024, leaveOpen: true));
        Output = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>The client's validated certificate; null if it presented none.</summary>
    public X509Certificate2? ClientCertificate => _stream.RemoteCertificate as X509Certificate2;

    /// <summary>Performs the TLS handshake. Returns null if it fails or the client's certificate is rejected.</summary>
    /// <param name="connection">The connection without TLS.</param>
    /// <param name="options">The server's certificate and the rules for client certificates.</param>
    /// <param name="peer">The client's name in the log.</param>
    /// <param name="timeout">Limits the handshake, and later the TLS shutdown.</param>
    public static async Task<TlsTransport?> AcceptAsync(
        ConnectionContext connection, TlsOptions options, string peer, TimeSpan timeout)
    {
        var closed = connection.ConnectionClosed;
        var pipes = new PipeStream(connection.Transport) { IsHandshaking = true };
        var stream = new FramedSslStream(pipes);
        string? refusal = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(closed);
        limit.CancelAfter(timeout);
        try
        {
            await stream.AuthenticateAsServerAsync(options.ForHandshake(why => refusal = why), limit.Token).ConfigureAwait(false);
            pipes.IsHandshaking = false;
            return new TlsTransport(stream, connection, timeout);
        }
        catch (Exception e) when (e is AuthenticationException or IOException or OperationCanceledException
            or InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            if (!closed.IsCancellationRequested) options.TellRefused(peer, refusal ?? e.GetBaseException().Message);
            await stream.DisposeAsync().ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Lets frames share TLS records, which saves CPU time on both sides.</summary>
    public void ShareRecords() => _stream.SharesRecords = true;

    public async ValueTask DisposeAsync()
    {
        var shutdown = ShutDownAsync();
        // The shutdown never completes if the client does not read.
        await shutdown.WaitAsync(_timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!shutdown.IsCompleted) _connection.Abort();
        await shutdown.ConfigureAwait(false);
        await _stream.DisposeAsync().ConfigureAwait(false);
    }

    async Task ShutDownAsync()
    {
        try
        {
            await Input.CompleteAsync().ConfigureAwait(false);
            await Output.CompleteAsync().ConfigureAwait(false);
            await _stream.ShutdownAsync().ConfigureAwait(false);
            await _stream.FlushAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The client has already disconnected. The exception that OpenSSL causes then has no public type.
        }
    }

    /// <summary>The two pipes of a connection as one stream.</summary>
    sealed class PipeStream(IDuplexPipe transport) : Stream
    {
        // Records wait for the flush, so that they share a system call. The limit keeps the pipe's backpressure.
        const int MaxUnflushed = 32 << 10;

        readonly Stream _input = transport.Input.AsStream(leaveOpen: true);
        readonly Stream _output = transport.Output.AsStream(leaveOpen: true);

        /// <summary>
        /// True while reads continue on the thread pool. A handshake takes milliseconds of CPU time, and must not stall a socket
        /// thread that also carries the traffic between servers.
        /// </summary>
        public bool IsHandshaking { get; set; }

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            => IsHandshaking ? ReadAndYieldAsync(buffer, cancellationToken) : _input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (IsHandshaking || transport.Output.UnflushedBytes + buffer.Length >= MaxUnflushed)
                return _output.WriteAsync(buffer, cancellationToken);
            transport.Output.Write(buffer.Span);
            return ValueTask.CompletedTask;
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => _input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => _output.Write(buffer, offset, count);

        public override void Flush() => _output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        async ValueTask<int> ReadAndYieldAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var length = await _input.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return length;
        }
    }
}
