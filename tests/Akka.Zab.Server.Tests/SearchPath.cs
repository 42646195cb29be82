namespace Akka.Zab.Server.Tests;

/// <summary>Finds the programs that have no fixed location.</summary>
internal static class SearchPath
{
    /// <exception cref="MissingException">No folder of <c>PATH</c> has the program.</exception>
    public static string Require(string program) =>
        Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists)
        ?? throw new MissingException($"There is no {program} on the PATH.");
}
