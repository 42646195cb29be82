namespace Akka.Zab.Testing;

/// <summary>Finds the programs that have no fixed location.</summary>
internal static class SearchPath
{
    /// <exception cref="MissingException">Neither <c>PATH</c> nor one of the other folders has the program.</exception>
    public static string Require(string program, params string[] otherFolders) =>
        Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator).Concat(otherFolders)
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists)
        ?? throw new MissingException($"There is no {program} on the PATH.");
}
