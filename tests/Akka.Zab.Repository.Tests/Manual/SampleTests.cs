using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>Every C# sample for application developers is code that a test runs.</summary>
public class SampleTests
{
    // PackagesTests runs these programs.
    public static string Lock => MarkdownPage.Read("src/docs/start.md").Programs.First();
    public static string Failover => MarkdownPage.Read("src/docs/start.md").Programs.Skip(1).Single();
    public static string Embedding => MarkdownPage.Read("src/docs/develop/embedding.md").Programs.Single();
    public static string Shop => MarkdownPage.Read("src/docs/develop/akka-uses.md").Programs.Single();

    private static readonly string[] _pages =
        ["README.md", "src/PACKAGE.md", "src/docs/start.md", "src/docs/concepts/", "src/docs/develop/"];
    private static readonly string[] _projects =
    [
        "tests/Akka.Zab.Examples/", "tests/Akka.Zab.TestKit.Tests/", "tests/Akka.Zab.Extensions.Tests/",
        "tests/Akka.Zab.Aspire.Tests/", "tests/Akka.Zab.Sample/", "tests/Akka.Zab.Orders/",
        "tests/Akka.Zab.Actors.Tests/", "tests/Shared/OrdersApp.cs",
    ];

    [Fact]
    public void Every_sample_is_an_excerpt_of_a_test_or_a_program_that_a_test_runs()
    {
        var tested = MarkdownPage.SourceFiles("*.cs").Where(file => IsIn(_projects, file))
            .Select(file => File.ReadAllText(Path.Combine(Repository.Folder, file)))
            .Concat([Lock, Failover, Embedding, Shop, Packages.ReadmeProgram.For("")])
            .Select(WithoutNesting).ToList();
        var samples = MarkdownPage.All.Where(page => IsIn(_pages, page.Name))
            .SelectMany(page => page.Samples, (page, code) => (page.Name, Code: code)).ToList();

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.True(
            tested.Any(file => file.Contains(WithoutNesting(sample.Code), StringComparison.Ordinal)),
            $"No test has this sample of {sample.Name}. Change the page and the test together:\n{sample.Code}"));
    }

    private static bool IsIn(string[] prefixes, string file) =>
        prefixes.Any(prefix => file.StartsWith(prefix, StringComparison.Ordinal));

    // A test nests its sample in a class, so it is indented and private there.
    private static string WithoutNesting(string code) => Regex.Replace($"\n{code}\n", @"\s*\n\s*(private )?", "\n");
}
