namespace Akka.Zab.Client.Remoting;

/// <summary>Recognizes Java's own key store formats, which .NET cannot read.</summary>
internal static class JavaKeyStore
{
    /// <summary>
    /// Returns JKS or JCEKS; null for any other content. The file name does not tell: keytool writes PKCS #12 to
    /// "x.jks".
    /// </summary>
    public static string? FormatOf(ReadOnlySpan<byte> content) => content switch
    {
        [0xFE, 0xED, 0xFE, 0xED, ..] => "JKS",
        [0xCE, 0xCE, 0xCE, 0xCE, ..] => "JCEKS",
        _ => null,
    };

    /// <summary>Explains how to convert a store.</summary>
    public static string Remedy(string path, string format)
    {
        var target = Path.ChangeExtension(path, path.EndsWith(".p12", StringComparison.OrdinalIgnoreCase) ? ".pfx" : ".p12");
        return $"it is a {format} store. Run \"keytool -importkeystore -srckeystore {Quoted(path)} -srcstoretype {format} "
            + $"-destkeystore {Quoted(target)} -deststoretype PKCS12\" to convert it to a PKCS #12 file, and use that.";
    }

    private static string Quoted(string path) =>
        path.All(static c => char.IsLetterOrDigit(c) || c is '/' or '.' or '-' or '_' or ':' || c == Path.DirectorySeparatorChar)
            ? path
            : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
