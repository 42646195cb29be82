namespace Akka.Zab.Client.Codecs;

/// <summary>A part of a message that is larger than an Akka.Remote frame. Every protocol includes it.</summary>
/// <param name="Stream">The id of the link.</param>
/// <param name="Number">The sequence number of the split message.</param>
/// <param name="At">The offset of this part in the message.</param>
/// <param name="Length">The total size of the message, in bytes.</param>
/// <param name="Bytes">The part.</param>
internal sealed record MessagePart(long Stream, int Number, int At, int Length, byte[] Bytes) : IZabMessage;
