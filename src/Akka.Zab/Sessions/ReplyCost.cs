using Akka.Zab.Client;

namespace Akka.Zab.Sessions;

/// <summary>Estimates the work of encoding the replies to reads, in bytes, without visiting their names.</summary>
internal static class ReplyCost
{
    /// <summary>The most that is encoded at once outside a slow lane.</summary>
    public const int Short = 64 << 10;

    private const int Name = 64;

    public static long Of(ClientOutput[] outputs)
    {
        var cost = 0L;
        foreach (ref readonly var output in outputs.AsSpan()) cost += Of(output.Content);
        return cost;
    }

    private static long Of(IZabMessage content) => content switch
    {
        DataReply or ChildrenReply => PinnedRead.SizeOf((Reply)content),
        ChildrenPageReply page => (long)page.Names.Count * Name,
        PathsReply paths => (long)paths.Paths.Count * Name,
        PieceReply piece => piece.Bytes.Length,
        MultiReply multi => Of(multi.Results),
        _ => 0,
    };

    private static long Of(IReadOnlyList<Reply> results)
    {
        var cost = 0L;
        for (var i = 0; i < results.Count && cost <= Short; i++) cost += Of(results[i]);
        return cost;
    }
}
