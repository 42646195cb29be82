using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>One <c>key=value</c> of a zoo.cfg or of its dynamic configuration file.</summary>
internal sealed record ZooKeeperLine(string Key, string Value, Location Location)
{
    /// <summary>False if the line has a prefix, capitalization or white space that ZooKeeper does not accept.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>The error if the value cannot be what its author meant; null if it can.</summary>
    public string? Fault => Value switch
    {
        _ when TextFile.IsUndecodable(Value) => $"the value of {Key} {TextFile.NotUtf8}",
        // ZooKeeper would treat quotation marks and trailing comments as part of the value.
        ['"', .., '"'] or ['\'', .., '\''] =>
            $"remove the quotation marks around the value of {Key}: zoo.cfg has none.",
        _ when Value.Contains(" #", StringComparison.Ordinal) && !Secrets.IsNamedIn(Key) =>
            $"a comment needs a line of its own: move the one after {Key}.",
        _ => null,
    };
}

/// <summary>Looks up the lines of a zoo.cfg.</summary>
internal static class ZooKeeperLines
{
    /// <summary>Returns the last line with a key; null if there is none, or if a template has left its value empty.</summary>
    public static ZooKeeperLine? Get(this IEnumerable<ZooKeeperLine> lines, string key) =>
        lines.LastOrDefault(line => line.Key == key) is { Value.Length: > 0 } found ? found : null;

    public static bool? Flag(this IEnumerable<ZooKeeperLine> lines, string key) => ZooKeeperKeys.ParseFlag(lines.Get(key)?.Value ?? "");
}
