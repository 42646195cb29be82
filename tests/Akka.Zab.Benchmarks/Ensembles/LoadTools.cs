using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// The load generators in C, in the folder <c>Load</c>: <c>zkflood</c>, which speaks the protocol itself, <c>zkload</c>,
/// on ZooKeeper's client library, and <c>zkgap</c>; and the <see cref="DelayRelay"/>. They are compiled first.
/// </summary>
internal sealed partial class LoadTools(string built)
{
    public static string Sources => Path.Combine(Repository.Root, "tests", "Akka.Zab.Benchmarks", "Load");

    /// <summary>Compiles all tools, or only the named one.</summary>
    public static async Task<LoadTools> CompileAsync(string into, string? only = null)
    {
        Directory.CreateDirectory(into);
        foreach (var (name, libraries) in ((string, string[])[])
            [
                ("zkflood", ["-lm", "-lpthread", "-lssl"]), ("zkload", ["-lzookeeper_st", "-lm"]),
                ("zkgap", ["-lpthread"]), ("zkdelay", ["-lpthread"]),
            ])
        {
            if (only is not null && name != only) continue;
            var source = Path.Combine(Sources, name + ".c");
            await new Command(["gcc", "-O2", "-o", Path.Combine(into, name), source, .. libraries]).OutputAsync();
        }

        return new LoadTools(into);
    }

    /// <summary>The executable of <see cref="DelayRelay"/>.</summary>
    public string Relay => Path.Combine(built, "zkdelay");

    /// <summary>Runs a load generator and returns the name=value pairs that it prints.</summary>
    public Task<IReadOnlyDictionary<string, double>> RunAsync(string tool, Ensemble ensemble, string arguments) =>
        RunAsync(tool, ensemble.Hosts, arguments, ensemble.Setup is { } setup ? ["-T", setup.ClientCertificate] : []);

    /// <inheritdoc cref="RunAsync(string, Ensemble, string)"/>
    public async Task<IReadOnlyDictionary<string, double>> RunAsync(
        string tool, string hosts, string arguments, params string[] more)
    {
        var command = new Command([Path.Combine(built, tool), "-s", hosts, .. arguments.Split(' '), .. more]);
        var line = await command.OutputAsync();
        return Result().Matches(line).ToDictionary(
            match => match.Groups[1].Value,
            match => double.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture));
    }

    [GeneratedRegex(@"\b(\w+)=(-?[0-9.]+)(?=\s|$)")]
    private static partial Regex Result();
}
