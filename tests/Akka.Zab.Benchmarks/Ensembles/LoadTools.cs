using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Compiles and runs the C programs in the folder <c>Load</c>, each of which describes itself.</summary>
internal sealed partial class LoadTools(string built)
{
    public static string Sources => Path.Combine(Repository.Folder, "tests", "Akka.Zab.Benchmarks", "Load");

    /// <summary>Compiles all tools, or only the named one.</summary>
    public static async Task<LoadTools> CompileAsync(string into, string? only = null)
    {
        Directory.CreateDirectory(into);
        foreach (var (name, libraries) in ((string, string[])[])
            [
                ("zkflood", ["-lm", "-lpthread", "-lssl"]), ("zkload", ["-lzookeeper_st", "-lm"]),
                ("zkgap", ["-lpthread"]), ("zkdelay", ["-lpthread"]),
                ("zkfleet", ["-lssl", "-lcrypto"]), ("slowdisk", ["-shared", "-fPIC", "-lpthread", "-ldl"]),
            ])
        {
            if (only is not null && name != only) continue;
            var source = Path.Combine(Sources, name + ".c");
            await new Command(["gcc", "-O2", "-o", Path.Combine(into, name), source, .. libraries]).OutputAsync();
        }

        return new LoadTools(into);
    }

    /// <summary>Reads the name=value pairs that a load generator has printed.</summary>
    public static Dictionary<string, double> Parse(string line) => Result().Matches(line).ToDictionary(
        match => match.Groups[1].Value,
        match => double.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture));

    public string PathOf(string tool) => Path.Combine(built, tool);

    /// <summary>Runs a load generator and returns the name=value pairs that it prints.</summary>
    public Task<IReadOnlyDictionary<string, double>> RunAsync(string tool, Ensemble ensemble, string arguments) =>
        RunAsync(tool, ensemble.Hosts, arguments, ensemble.Setup is { } setup ? ["-T", setup.ClientCertificate] : []);

    /// <inheritdoc cref="RunAsync(string, Ensemble, string)"/>
    public async Task<IReadOnlyDictionary<string, double>> RunAsync(
        string tool, string hosts, string arguments, params string[] more)
    {
        var command = new Command([PathOf(tool), "-s", hosts, .. arguments.Split(' '), .. more]);
        return Parse(await command.OutputAsync());
    }

    [GeneratedRegex(@"\b(\w+)=(-?[0-9.]+)(?=\s|$)")]
    private static partial Regex Result();
}
