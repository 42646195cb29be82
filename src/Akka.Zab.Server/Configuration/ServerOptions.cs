namespace Akka.Zab.Server.Configuration;

/// <summary>The options of <c>zab server</c>.</summary>
/// <param name="ConfigFile">The HOCON file.</param>
/// <param name="Data">The data folder, or null for the configured one.</param>
/// <param name="Sets">Single settings, as <c>path=value</c>.</param>
/// <param name="Log">Where the log goes, or null for standard output.</param>
/// <param name="UntilInputEnds">Stop when standard input ends.</param>
internal sealed record ServerOptions(
    string ConfigFile, string? Data, IReadOnlyList<string> Sets, string? Log, bool UntilInputEnds)
{
    /// <summary>Tell the parent process on standard output when the start is complete.</summary>
    public bool ReportsStart { get; init; }
}
