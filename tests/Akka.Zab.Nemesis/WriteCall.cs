using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Nemesis;

/// <summary>One call of a <see cref="PipelinedWriter"/>.</summary>
/// <param name="Writer">The writer's id.</param>
/// <param name="Number">The position in the writer's call order.</param>
/// <param name="IsInvalid">True if the call names a wrong version, and must be refused.</param>
/// <param name="Reply">The result; an exception is recorded as an <see cref="ErrorReply"/>.</param>
internal sealed record WriteCall(int Writer, long Number, bool IsInvalid, Reply Reply)
{
    // No other client of the nemesis writes values of this length.
    const int TagLength = sizeof(int) + sizeof(long);

    public bool IsUnknown => Reply is ErrorReply { Error: ZabError.ConnectionLoss or ZabError.SessionExpired };

    /// <summary>The data that identifies a call in the transaction log.</summary>
    public static byte[] Tag(int writer, long number) =>
        [.. BitConverter.GetBytes(writer), .. BitConverter.GetBytes(number)];

    /// <summary>The call that a transaction applies; null for other transactions.</summary>
    public static (int Writer, long Number)? AppliedBy(Txn txn) => txn switch
    {
        SetDataTxn set => Parse(set.Data),
        CreateTxn create => Parse(create.Data),
        MultiTxn { Parts: [var first, ..] } => AppliedBy(first),
        _ => null,
    };

    static (int, long)? Parse(byte[]? data) =>
        data is { Length: TagLength } ? (BitConverter.ToInt32(data), BitConverter.ToInt64(data, sizeof(int))) : null;
}
