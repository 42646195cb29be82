namespace Akka.Zab.ZooKeeper.Words;

/// <summary>
/// Limits the words and HTTP commands that list paths. Their answer is built whole, and repeats the paths that watches
/// and znodes share in memory.
/// </summary>
internal static class ListingLimit
{
    private const int BytesOfLine = 32;

    /// <summary>Returns why a word is not answered; null if it is.</summary>
    public static string? Refusal(FourLetterWord word, ServerSnapshot server)
    {
        var limit = server.Configuration.MaxListingBytes;
        return SizeOf(word, server) <= limit ? null
            : $"The list would exceed its limit of {Display.Bytes(limit)}. Look up a session or a path in the console, "
                + "or give the server more memory.";
    }

    private static long SizeOf(FourLetterWord word, ServerSnapshot server) => word switch
    {
        FourLetterWord.Wchc => SizeOf(server.Watches.Select(static watch => watch.Path)),
        FourLetterWord.Wchp => SizeOf(server.Watches.Select(static watch => watch.Path).Distinct())
            + ((long)BytesOfLine * server.Watches.Count),
        FourLetterWord.Dump when server.Tree is { } tree =>
            SizeOf(tree.Sessions.SelectMany(session => tree.EphemeralsOf(session.Key))),
        _ => 0,
    };

    private static long SizeOf(IEnumerable<string> paths) => paths.Sum(static path => (long)BytesOfLine + path.Length);
}
