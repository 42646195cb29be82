using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>The first tier must compile by itself, although <c>.ci/run</c> builds both tiers together.</summary>
public sealed class TierTests
{
    private const string Project = "tests/Akka.Zab.Console.Tests/";
    private const string SystemOnly = @"\b(Playwright|Deque|Browser|(?<!Time\.)Testing|Zab\.(Server|Migration))[.;]";

    [Fact]
    public void Only_the_browser_tests_use_what_the_first_tier_leaves_out() => Assert.DoesNotContain(
        MarkdownPage.SourceFiles("*.cs"),
        static file => file.StartsWith(Project, StringComparison.Ordinal)
            && !file.StartsWith($"{Project}Browser/", StringComparison.Ordinal)
            && Regex.IsMatch(File.ReadAllText(Path.Combine(Repository.Folder, file)), SystemOnly));
}
