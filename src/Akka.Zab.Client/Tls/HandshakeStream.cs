using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The stream below the server's side of a TLS connection. Each step of the handshake takes milliseconds of CPU time,
/// so it runs on a <see cref="SlowLane"/>, where handshakes that have begun precede new ones.
/// </summary>
internal class HandshakeStream(Stream input, Stream output) : Stream
{
    private SlowLane? _lane;
    private bool _hasRead;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    protected bool IsHandshaking => _lane is not null;

    /// <summary>
    /// Waits for the client's first bytes and for a turn, and then runs the handshake. A client that has given up by
    /// then costs no cryptography.
    /// </summary>
    /// <param name="lane">The lane of the port.</param>
    /// <param name="handshake">Authenticates over this stream.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>False if it was cancelled in the queue. In a storm most are, and exceptions are slow.</returns>
    public async Task<bool> RunAsync(SlowLane lane, Func<Task> handshake, CancellationToken cancellationToken)
    {
        _ = await input.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
        await lane.EnterNewestFirst(cancellationToken);
        if (cancellationToken.IsCancellationRequested) return false;
        _lane = lane;
        await handshake().ConfigureAwait(false);
        _lane = null;
        return true;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _lane is null ? input.ReadAsync(buffer, cancellationToken) : ReadInTurnAsync(_lane, buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        output.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => output.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

    public override void Flush() => output.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            input.Dispose();
            output.Dispose();
        }
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadInTurnAsync(SlowLane lane, Memory<byte> buffer, CancellationToken token)
    {
        var reading = input.ReadAsync(buffer, token).AsTask();
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // The first read is part of the turn that started the handshake. A failure takes a turn too: it unwinds through
        // many exceptions, and in a storm hundreds of clients give up at once.
        if (!reading.IsCompletedSuccessfully || (_hasRead && !buffer.IsEmpty)) await lane.Enter();
        _hasRead |= !buffer.IsEmpty;
        return await reading.ConfigureAwait(false);
    }
}
