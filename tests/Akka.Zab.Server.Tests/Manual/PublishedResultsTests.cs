namespace Akka.Zab.Server.Tests.Manual;

/// <summary>README, the manual and the chart show the stored samples, with their marks for busy compilers.</summary>
[Trait("Tier", "System")]
public class PublishedResultsTests
{
    private const string ReadmeSamples = "published.tsv";

    [Fact]
    public async Task The_readme_has_the_table_of_the_samples() => Assert.Contains(
        await PrintAsync("readme-table"), MarkdownPage.Read("README.md").Text, StringComparison.Ordinal);

    [Fact]
    public async Task The_chart_is_drawn_from_the_samples() => Assert.Equal(
        await PrintAsync("chart"),
        (await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/images/benchmarks.svg"))).Trim());

    [Theory]
    [InlineData("Release 0.9", ReadmeSamples), InlineData("Release 0.10", "published-0.10.tsv")]
    public async Task Each_row_of_a_release_is_from_its_samples(string heading, string file)
    {
        var rows = Rows(Parts().Single(part => part.StartsWith($"{heading}\n", StringComparison.Ordinal)));

        Assert.NotEmpty(rows);
        Assert.Empty(rows.Except(Rows(await PrintAsync("table", file))));
    }

    [Fact]
    public void No_other_part_has_results_of_ZooKeeper() => Assert.Equal(
        ["Release 0.9", "Release 0.10"],
        Parts().Where(part => Rows(part).Any(row => row.Contains("ZooKeeper"))).Select(part => part.Split('\n')[0]));

    private static string[] Parts() => MarkdownPage.Read("src/docs/reference/benchmarks.md").Text.Split("\n## ");

    private static string[] Rows(string text) => [.. text.Split('\n').Where(line => line.StartsWith('|'))];

    private static async Task<string> PrintAsync(string mode, string file = ReadmeSamples)
    {
        var samples = Path.Combine(Repository.Folder, "tests/Akka.Zab.Benchmarks", file);
        return (await ChartTests.Benchmarks(mode, samples).OutputAsync()).ReplaceLineEndings("\n").Trim();
    }
}
