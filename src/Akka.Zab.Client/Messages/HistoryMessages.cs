namespace Akka.Zab.Client;

/// <summary>
/// Reads the next piece of a history query's result. Answered by <see cref="PieceReply"/>, or by
/// <see cref="ZabError.BadArguments"/> if this is not the next piece of a query that is open on the connection.
/// </summary>
/// <param name="Query">An id that the client chooses.</param>
/// <param name="Piece">0 starts the query; then 1, 2 and so on, or <see cref="Release"/>.</param>
/// <param name="Arguments">For piece 0 an encoded <see cref="HistoryQuery"/>; otherwise empty.</param>
internal sealed record ReadHistory(long Query, int Piece, byte[] Arguments) : Request
{
    /// <summary>Ends a query early.</summary>
    public const int Release = -1;
}

/// <summary>The answer to a <see cref="ReadHistory"/> or a <see cref="GetResults"/>.</summary>
/// <param name="Bytes">The next bytes of the result, possibly none. A record may continue in the next piece.</param>
/// <param name="More">False at the end of the result.</param>
internal sealed record PieceReply(byte[] Bytes, bool More) : Reply;
