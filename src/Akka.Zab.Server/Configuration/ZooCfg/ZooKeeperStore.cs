using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>A key store or trust store that a zoo.cfg names.</summary>
/// <param name="File">The line with its location.</param>
/// <param name="Password">The line with its password; null if it has none.</param>
internal sealed record ZooKeeperStore(ZooKeeperLine File, ZooKeeperLine? Password)
{
    /// <summary>The keys that describe the stores.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [
        .. from store in (string[])
           [
               "ssl.keyStore", "ssl.trustStore", "ssl.server.trustStore", "ssl.quorum.keyStore",
               "ssl.quorum.trustStore", "ssl.quorum.server.trustStore",
           ]
           from property in (string[])["location", "password", "passwordPath", "type"]
           select $"{store}.{property}",
    ];

    /// <summary>Reads the lines of a store such as <c>ssl.keyStore</c>; null if it has no location.</summary>
    /// <exception cref="HoconException">Only Java can read the store, or its password file cannot be read.</exception>
    public static ZooKeeperStore? Read(IReadOnlyList<ZooKeeperLine> lines, string store)
    {
        if (lines.Get($"{store}.location") is not { } file) return null;
        if (JavaFormat(file.Value, lines.Get($"{store}.type")?.Value) is { } format)
            throw new HoconException(file.Location, $"{file.Key} cannot be used: {JavaKeyStore.Remedy(file.Value, format)}");
        if (lines.Get($"{store}.passwordPath") is not { } path) return new ZooKeeperStore(file, lines.Get($"{store}.password"));
        try
        {
            return new ZooKeeperStore(file, path with { Value = TextFile.ReadValue(path.Value) });
        }
        catch (RefusedException e)
        {
            throw new HoconException(path.Location, $"{path.Key}: {e.Message}");
        }
    }

    // Java opens JKS and PKCS #12 under either type, so the type and the extension count only if the file is not on this machine.
    private static string? JavaFormat(string path, string? type)
    {
        var declared = (type ?? Path.GetExtension(path).TrimStart('.')).ToUpperInvariant();
        if (declared == "BCFKS") return declared;
        try
        {
            using var reader = new BinaryReader(System.IO.File.OpenRead(path));
            return JavaKeyStore.FormatOf(reader.ReadBytes(4));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return declared is "JKS" or "JCEKS" ? declared : null;
        }
    }
}
