using System.Text.RegularExpressions;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Manual;

/// <summary>The manual names releases by number, and lists the packages that the build makes.</summary>
public class ConsistencyTests
{
    /// <summary>Seven hexadecimal digits, with both a letter and a number among them.</summary>
    const string CommitHash = @"\b(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7}\b";

    [Fact]
    public void Only_the_page_on_upgrades_names_commits() => Assert.Equal(
        ["src/docs/operate/upgrades.md"],
        MarkdownPage.All.Where(page => Regex.IsMatch(page.Text, CommitHash)).Select(page => page.Name)
            .Where(name => name.StartsWith("src/", StringComparison.Ordinal)));

    [Theory]
    [InlineData("src/docs/start/install.md")]
    [InlineData("src/PACKAGE.md")]
    public void A_table_of_packages_has_every_package(string page)
    {
        var packed = MarkdownPage.SourceFiles("*.csproj")
            .Where(file => File.ReadAllText(Path.Combine(Repository.Folder, file)).Contains("<IsPackable>true"));
        var listed = Regex.Matches(MarkdownPage.Read(page).Text, @"(?m)^\| (Akka\S+) \|");

        Assert.Equal(
            packed.Select(Path.GetFileNameWithoutExtension).Order(), listed.Select(row => row.Groups[1].Value).Order());
    }
}
