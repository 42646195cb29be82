using System.Formats.Tar;
using System.Text.RegularExpressions;

namespace Akka.Zab.Testing;

/// <summary>The last release, which is the first in the manual's table.</summary>
internal static class Release
{
    public const string Git = "/usr/bin/git";

    /// <summary>The version that the program of <see cref="BuildAsync"/> reports.</summary>
    public const string BuiltVersion = "0.0.0-released";

    private const string Row = @"(?m)^\| [\d.]+ \| `([\da-f]{7,})` \|";

    /// <summary>Leaves out the checks, and all output that a running server does not need.</summary>
    private const string QuickBuild =
        "-p:RunAnalyzers=false;TreatWarningsAsErrors=false;NuGetAudit=false;MinVerSkip=true;"
            + "Nullable=annotations;GenerateDocumentationFile=false;DebugType=none;ProduceReferenceAssembly=false";

    public static string LastCommit { get; } =
        Regex.Match(MarkdownPage.Read("src/docs/operate/upgrades.md").Text, Row).Groups[1].Value;

    /// <summary>Builds the program from the git history in an empty folder, and returns its <c>zab.dll</c>.</summary>
    /// <exception cref="MissingException">The clone is shallow, or has no history at all.</exception>
    public static async Task<string> BuildAsync(string folder)
    {
        if ((await new Command(Git, "-C", Repository.Folder, "cat-file", "-e", LastCommit).RunAsync()).ExitCode != 0)
            throw new MissingException($"The clone does not have the commit {LastCommit}.");
        var sources = Path.Combine(folder, "sources.tar");
        await new Command(Git, "-C", Repository.Folder, "archive", "--output", sources, LastCommit).OutputAsync();
        await TarFile.ExtractToDirectoryAsync(sources, folder, overwriteFiles: false);
        // NuGet loses the references of a project whose path has a link.
        var project = Path.Combine(RealPath.Of(folder), "src", "Akka.Zab.Server");
        await new Command(
            Command.DotNetHost, "build", project, "-c", "Release", "-m:1", "-nodeReuse:false", QuickBuild,
            $"-p:Version={BuiltVersion}").OutputAsync();
        // The folder's name is the release's own target framework.
        return Path.Combine(Directory.GetDirectories(Path.Combine(project, "bin", "Release")).Single(), "zab.dll");
    }
}
