using System.Runtime.Serialization;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// Puts the messages of one conversation together that were cut by <see cref="PartSender"/>. It holds one that is not
/// complete, at most. If a part is missing the message is lost, as any message may be.
/// </summary>
/// <param name="registry">What may arrive.</param>
/// <param name="maxBytes">The longest message; no room is made for a longer one.</param>
internal sealed class PartAssembler(MessageRegistry registry, int maxBytes)
{
    private readonly List<byte[]> _parts = [];
    private int _number;
    private int _length;
    private int _held;

    /// <summary>Takes a part. Returns the message if it is complete by that, otherwise null.</summary>
    /// <exception cref="SerializationException">What has come makes no sense; nothing is held any more.</exception>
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
            throw new SerializationException($"A message of {part.Length} bytes is not taken; the longest has {maxBytes}.");
        (_number, _length) = (part.Number, part.Length);
    }

    private void Clear()
    {
        _parts.Clear();
        (_number, _length, _held) = (0, 0, 0);
    }
}
