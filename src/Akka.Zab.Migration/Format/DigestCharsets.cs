using System.Text;

namespace Akka.Zab.Migration;

/// <summary>Finds the default charset of a JVM that has neither of the two of <see cref="TreeDigest"/>.</summary>
internal static class DigestCharsets
{
    // The defaults of common Unix locales and of Windows.
    private static readonly int[] CodePages =
    [
        28591, 28592, 28595, 28597, 28599, 28605, 20866, 874, 932, 936, 949, 950, 51932, 54936,
        .. Enumerable.Range(1250, 9),
    ];

    /// <summary>Names a charset with which a tree has the expected digest; null if there is none.</summary>
    /// <param name="digest">The tree's digest.</param>
    /// <param name="expected">ZooKeeper's digest.</param>
    /// <param name="znodes">The tree's znodes.</param>
    public static string? Find(
        TreeDigest digest, long expected, IEnumerable<(byte[] Path, byte[]? Data, StoredStat Stat)> znodes)
    {
        var affected = znodes.Where(static znode => !Ascii.IsValid(znode.Path)).ToList();
        long Sum(Encoding charset) => affected.Sum(znode =>
            (long)ZooKeeperDigest.Of(charset.GetBytes(Encoding.UTF8.GetString(znode.Path)), znode.Data, znode.Stat));

        var others = digest.Utf8 - Sum(Encoding.UTF8);
        return CodePages.Select(CharsetOf).FirstOrDefault(charset => others + Sum(charset) == expected)?.WebName;
    }

    // Java writes "?" for a character that the charset lacks, where .NET would look for a similar one.
    private static Encoding CharsetOf(int page)
    {
        var (encoder, decoder) = (EncoderFallback.ReplacementFallback, DecoderFallback.ReplacementFallback);
        return CodePagesEncodingProvider.Instance.GetEncoding(page, encoder, decoder)
            ?? Encoding.GetEncoding(page, encoder, decoder);
    }
}
