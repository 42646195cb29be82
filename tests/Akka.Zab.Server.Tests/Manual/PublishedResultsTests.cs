namespace Akka.Zab.Server.Tests.Manual;

/// <summary>README, the manual and the chart show the stored samples, with their marks for busy compilers.</summary>
[Trait("Tier", "System")]
public class PublishedResultsTests
{
    [Fact]
    public async Task The_readme_has_the_table_of_the_samples() => Assert.Contains(
        await PrintAsync("readme-table"), MarkdownPage.Read("README.md").Text, StringComparison.Ordinal);

    [Fact]
    public async Task The_chart_is_drawn_from_the_samples() => Assert.Equal(
        await PrintAsync("chart"),
        (await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/images/benchmarks.svg"))).Trim());

    [Fact]
    public async Task Each_row_of_the_manual_is_from_the_samples_or_names_an_earlier_release()
    {
        var parts = MarkdownPage.Read("src/docs/reference/benchmarks.md").Text.Split("\n## ")
            .ToDictionary(part => part.Split('\n')[0]);

        Assert.NotEmpty(Rows(parts["Release 0.9"]));
        Assert.Empty(Rows(parts["Release 0.9"]).Except(Rows(await PrintAsync("table"))));
        Assert.All(
            parts["Earlier releases"].Split("\n### ").Skip(1),
            section => Assert.Matches(@"^.*\n\nRelease \d+\.\d+", section));

        static IEnumerable<string> Rows(string text) => text.Split('\n').Where(line => line.StartsWith('|'));
    }

    private static async Task<string> PrintAsync(string mode)
    {
        var samples = Path.Combine(Repository.Folder, "tests/Akka.Zab.Benchmarks/published.tsv");
        return (await ChartTests.Benchmarks(mode, samples).OutputAsync()).ReplaceLineEndings("\n").Trim();
    }
}
