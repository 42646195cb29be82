namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>Builds a small project with the repository's build settings and CI script.</summary>
[Collection("builds")]
[Trait("Tier", "System")]
public sealed class AnalyzerTests
{
    [Theory]
    [InlineData("CA2200", "class A { void B() { try { B(); } catch (Exception e) { throw e; } } }")]
    [InlineData("CS1030", "#warning as from a later SDK")]
    public async Task A_violation_passes_a_plain_build_and_then_fails_the_CI_build(string rule, string code)
    {
        using var clone = new FolderOfFiles();
        foreach (var file in (string[])[".ci/run", ".ci/tools", "Directory.Build.props"])
            clone.Write(file, File.ReadAllBytes(Path.Combine(Repository.Folder, file)));
        clone.Write("a.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        clone.Write("A.cs", code);

        await new Command("dotnet", "build", "-c", "Release") { Folder = clone.Folder }.OutputAsync();
        var (exitCode, output) = await new Command("bash", ".ci/run", "build") { Folder = clone.Folder }.RunAsync();

        Assert.Equal(1, exitCode);
        Assert.Contains(rule, output);
    }
}
