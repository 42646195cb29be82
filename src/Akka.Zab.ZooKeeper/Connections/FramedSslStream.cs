using System.Net.Security;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// Starts a new TLS record for each frame. kazoo reads one frame each time its socket becomes readable, so a second
/// frame in a record that it has already decrypted would wait until more arrives.
/// </summary>
internal sealed class FramedSslStream(Stream inner) : SslStream(inner)
{
    readonly FrameBoundaries _frames = new();

    /// <summary>True if the client reads all frames of a record, so that they need not be split.</summary>
    public bool SharesRecords { get; set; }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        SharesRecords ? base.WriteAsync(buffer, cancellationToken) : WriteFramesAsync(buffer, cancellationToken);

    async ValueTask WriteFramesAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        while (!buffer.IsEmpty)
        {
            var length = _frames.Take(buffer.Span);
            await base.WriteAsync(buffer[..length], cancellationToken).ConfigureAwait(false);
            buffer = buffer[length..];
        }
    }
}
