using System.Runtime.Serialization;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// Reassembles the messages that <see cref="PartSender"/> has split. It buffers at most one incomplete message, and
/// discards it if a part is missing, because any remote message may be lost.
/// </summary>
/// <param name="registry">The allowed messages.</param>
/// <param name="maxBytes">The maximum message size; nothing is allocated for a larger one.</param>
internal sealed class PartAssembler(MessageRegistry registry, int maxBytes)
{
    // Each part is an object of its own. A sender fills a frame with all but the last.
    private const int FreeParts = 64, MinBytesPerPart = 1024;

    private readonly List<byte[]> _parts = [];
    private int _number;
    private int _length;
    private int _held;

    /// <summary>Adds a part. Returns the message once it is complete, otherwise null.</summary>
    /// <exception cref="SerializationException">The parts are malformed; the buffer has been cleared.</exception>
    public object? Add(MessagePart part)
    {
        if (part.At == 0) Begin(part);
        if (part.Number != _number || part.Length != _length || part.At != _held || part.Bytes is not { Length: > 0 } bytes
            || bytes.Length > _length - _held)
        {
            Clear();
            return null;
        }
        _parts.Add(bytes);
        _held += bytes.Length;
        if (_parts.Count > FreeParts + (_held / MinBytesPerPart))
        {
            Clear();
            throw new SerializationException($"A message is rejected: its parts have under {MinBytesPerPart} bytes.");
        }
        if (_held < _length) return null;
        var whole = GC.AllocateUninitializedArray<byte>(_length);
        var at = 0;
        foreach (var piece in _parts)
        {
            piece.CopyTo(whole, at);
            at += piece.Length;
        }
        Clear();
        return registry.Read(whole);
    }

    private void Begin(MessagePart part)
    {
        Clear();
        if (part.Length <= 0 || part.Length > maxBytes)
            throw new SerializationException($"A message of {part.Length} bytes is rejected; the limit is {maxBytes}.");
        (_number, _length) = (part.Number, part.Length);
    }

    private void Clear()
    {
        _parts.Clear();
        (_number, _length, _held) = (0, 0, 0);
    }
}
