using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>README, the manual and the chart show the stored samples, with their marks for busy compilers.</summary>
[Trait("Tier", "System")]
public class PublishedResultsTests
{
    private const string Page = "src/docs/reference/benchmarks.md", Comparisons = "Beside ZooKeeper";
    private const string Others = "tests/Akka.Zab.Benchmarks/RESULTS.md";

    [Fact]
    public async Task The_readme_has_the_table_of_the_samples() => Assert.Contains(
        await PrintAsync("readme-table"), MarkdownPage.Read("README.md").Text, StringComparison.Ordinal);

    [Fact]
    public async Task The_chart_is_drawn_from_the_samples() => Assert.Equal(
        await PrintAsync("chart"),
        (await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/images/benchmarks.svg"))).Trim());

    [Theory, InlineData(Page), InlineData(Others)]
    public async Task Each_comparison_is_from_the_samples(string page)
    {
        var rows = Rows(Parts(page).Single(part => part.StartsWith($"{Comparisons}\n", StringComparison.Ordinal)));
        var printed = Rows(await PrintAsync("table"));
        // A table without the tuned ZooKeeper lacks the last two columns.
        var shortHeadings = printed[..2].Select(row => string.Join('|', row.Split('|')[..^3]) + "|");

        Assert.NotEmpty(rows);
        Assert.Empty(rows.Except(printed).Except(shortHeadings));
    }

    [Theory, InlineData(Page), InlineData(Others)]
    public void No_other_part_has_results_of_ZooKeeper(string page) => Assert.Equal(
        [Comparisons],
        Parts(page).Where(part => Rows(part).Any(row => Regex.IsMatch(row, "ZooKeeper(?!'s protocol)")))
            .Select(part => part.Split('\n')[0]));

    [Fact]
    public void The_manual_names_the_settings_of_the_tuned_ZooKeeper()
    {
        var source = Path.Combine(Repository.Folder, "tests/Akka.Zab.Benchmarks/Ensembles/ZooKeeperEnsemble.cs");
        var settings = MarkdownPage.Read(Page).BlockWith("numWorkerThreads").Trim().Split('\n');

        Assert.Equal(
            settings, File.ReadLines(source).Select(line => line.Trim()).SkipWhile(line => line != settings[0])
                .TakeWhile(line => !line.StartsWith('"')));
    }

    private static string[] Parts(string page) => MarkdownPage.Read(page).Text.Split("\n## ");

    private static string[] Rows(string text) => [.. text.Split('\n').Where(line => line.StartsWith('|'))];

    private static async Task<string> PrintAsync(string mode)
    {
        var samples = Path.Combine(Repository.Folder, "tests/Akka.Zab.Benchmarks/published.tsv");
        return (await Repository.Benchmarks(mode, samples).OutputAsync()).ReplaceLineEndings("\n").Trim();
    }
}
