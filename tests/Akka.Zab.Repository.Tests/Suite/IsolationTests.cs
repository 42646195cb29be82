namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>Tests share their process, so none may change its state behind the others.</summary>
[Trait("Tier", "System")]
public sealed class IsolationTests
{
    [Theory]
    [InlineData(
        "SetEnvironmentVariable", "Akka.Zab.Nemesis/Program.cs", "Akka.Zab.Testing/EnvironmentVariable.cs",
        "Shared/TestProcess.cs")]
    [InlineData("ClearAllPools")]
    public void Only_the_listed_files_call(string method, params string[] allowed)
    {
        var tests = Path.Combine(Repository.Folder, "tests");

        var callers = Directory.EnumerateFiles(tests, "*.cs", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains($".{method}(", StringComparison.Ordinal))
            .Select(file => Path.GetRelativePath(tests, file).Replace(Path.DirectorySeparatorChar, '/'));

        Assert.Equal(allowed, callers.Order(StringComparer.Ordinal));
    }
}
