using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The manual agrees with the product on releases, packages and terms.</summary>
public class ConsistencyTests
{
    /// <summary>Seven or eight hexadecimal digits, with both a letter and a number among them.</summary>
    private const string CommitHash = @"\b(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7,8}\b";

    [Fact]
    public void Only_the_page_on_upgrades_names_commits() => Assert.Equal(
        ["src/docs/operate/upgrades.md"],
        MarkdownPage.All.Where(page => Regex.IsMatch(page.Text, CommitHash)).Select(page => page.Name)
            .Where(name => name.StartsWith("src/", StringComparison.Ordinal)));

    /// <summary>The trace of the protocol's messages at level DEBUG keeps the term of the ZAB papers.</summary>
    [Theory]
    [InlineData("Protocol/"), InlineData("History/"), InlineData("Journal/"), InlineData("Hosting/Stores/")]
    [InlineData("Offline/StoredData")]
    public void Messages_about_replication_and_repair_do_not_call_the_data_history(string place)
    {
        var texts =
            from file in MarkdownPage.SourceFiles("*.cs")
            where file.StartsWith($"src/Akka.Zab/{place}", StringComparison.Ordinal)
                && Path.GetFileName(file) != "MessageText.cs"
            from line in File.ReadLines(Path.Combine(Repository.Folder, file))
            from literal in Regex.Matches(line.Split("//")[0], "\"[^\"]*\"")
            select literal.Value;

        Assert.NotEmpty(texts);
        Assert.DoesNotContain(texts, text => Regex.IsMatch(text, @" history\b(?!-)|""[Hh]istory "));
    }

    [Fact]
    public void The_table_of_packages_has_every_package()
    {
        var packed = MarkdownPage.SourceFiles("*.csproj")
            .Where(file => File.ReadAllText(Path.Combine(Repository.Folder, file)).Contains("<IsPackable>true"));
        var listed = Regex.Matches(MarkdownPage.Read("src/PACKAGE.md").Text, @"(?m)^\| (Akka\S+) \|");

        Assert.Equal(
            packed.Select(Path.GetFileNameWithoutExtension).Order(), listed.Select(row => row.Groups[1].Value).Order());
    }
}
