namespace Akka.Zab.Client;

/// <summary>What a <see cref="PinnedRead"/> does with its pin.</summary>
internal enum PinStep
{
    /// <summary>Pins the current tree, and reads from it.</summary>
    Open = 0,

    /// <summary>Reads from the pinned tree; <see cref="ZabError.ChangesForgotten"/> if it was dropped.</summary>
    Continue = 1,

    /// <summary>Releases the pinned tree, and skips all reads.</summary>
    Close = 2,
}

/// <summary>
/// Reads from a version of the tree that the server keeps for this connection, so that several requests see one state.
/// Answered by <see cref="MultiReply"/>.
/// </summary>
/// <param name="Pin">The client's id for the version.</param>
/// <param name="Step">What happens to the pin.</param>
/// <param name="Reads">The reads.</param>
internal sealed record PinnedRead(long Pin, PinStep Step, MultiRead Reads) : ReadRequest("/")
{
    /// <summary>The reply size from which the next <see cref="GetData"/> and all later reads are skipped.</summary>
    public const int ReplyBytes = 1 << 20;

    /// <summary>The result of a read that was not executed.</summary>
    public const ZabError Skipped = ZabError.RuntimeInconsistency;

    /// <summary>Estimates the bytes of one result, without visiting the names of children.</summary>
    public static long SizeOf(Reply result) => result switch
    {
        DataReply read => 80 + (read.Data?.Length ?? 0),
        ChildrenReply children => 16 + (64L * children.Names.Count),
        _ => 16,
    };
}
