using System.Formats.Tar;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>Builds the program of a release from the clone's git history.</summary>
internal static class ReleasedProgram
{
    public const string Git = "/usr/bin/git";

    /// <summary>Writes the files of a commit into an empty folder.</summary>
    /// <exception cref="MissingException">The clone is shallow, or has no history at all.</exception>
    public static async Task CheckOutAsync(string commit, string folder)
    {
        if ((await new Command(Git, "-C", Repository.Folder, "cat-file", "-e", commit).RunAsync()).ExitCode != 0)
            throw new MissingException($"The clone does not have the commit {commit}.");
        var sources = Path.Combine(folder, "sources.tar");
        await new Command(Git, "-C", Repository.Folder, "archive", "--output", sources, commit).OutputAsync();
        await TarFile.ExtractToDirectoryAsync(sources, folder, overwriteFiles: false);
    }

    /// <summary>Builds a commit in an empty folder, and returns its <c>zab.dll</c>.</summary>
    public static async Task<string> BuildAsync(string commit, string folder)
    {
        await CheckOutAsync(commit, folder);
        var project = Path.Combine(folder, "src", "Akka.Zab.Server");
        await new Command(
            Command.DotNetHost, "build", project, "-c", "Release", "-m:1", "-nodeReuse:false", "-p:MinVerSkip=true",
            "-p:Version=0.0.0-released", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false").OutputAsync();
        return Path.Combine(project, "bin", "Release", "net10.0", "zab.dll");
    }
}
