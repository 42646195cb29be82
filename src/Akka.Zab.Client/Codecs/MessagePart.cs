namespace Akka.Zab.Client.Codecs;

/// <summary>A part of a message that is larger than a frame of Akka.Remote. Belongs to every conversation.</summary>
/// <param name="Stream">What sender and receiver know their conversation by.</param>
/// <param name="Number">Which of the messages that were cut.</param>
/// <param name="At">Where in the message the part begins.</param>
/// <param name="Length">How many bytes the message has.</param>
/// <param name="Bytes">The part.</param>
internal sealed record MessagePart(long Stream, int Number, int At, int Length, byte[] Bytes) : IZabMessage;
