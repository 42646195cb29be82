using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Akka.Zab.Server.Cli.Output;

/// <summary>The <c>--json</c> option of a command, and the form of what it prints.</summary>
internal static class JsonOutput
{
    // The default encoder writes ASCII only, so the output is the same under every encoding of the console.
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Creates the option; each command needs its own instance.</summary>
    public static Option<bool> Option() => new("--json") { Description = "Print the result as JSON." };

    /// <summary>Prints one JSON document to standard output.</summary>
    public static void Print(JsonNode result, string? lineEnd = null) =>
        Console.Out.Write(result.ToJsonString(Indented) + (lineEnd ?? Console.Out.NewLine));
}
