using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The Markdown files of the repository have no broken links, and the manual has no unlisted pages.</summary>
public class LinkTests
{
    private const string Index = "src/docs/README.md";

    [Fact]
    public void Every_relative_link_and_anchor_resolves()
    {
        var links = MarkdownPage.All.SelectMany(
            page => page.RelativeLinks, (page, link) => (Page: page.Name, link.Path, link.Anchor)).ToList();

        Assert.NotEmpty(links);
        AssertNone("Broken links", links.Where(link => !Exists(link.Path, link.Anchor))
            .Select(link => $"{link.Page} -> {link.Path}#{link.Anchor}".TrimEnd('#')));
    }

    [Fact]
    public void Every_page_and_anchor_named_in_code_messages_and_settings_exists()
    {
        const string Page = @"(?:(?<=docs/)|\b(?:start|concepts|develop|operate|reference|internals)/)[-\w]+\.md";
        var links = (
            from file in MarkdownPage.SourceFiles("*").Concat([".ci/run", ".ci/release", ".github/workflows/ci.yml"])
            where Regex.IsMatch(file, @"^\.ci/|\.(cs|razor|conf|ya?ml|json|props|targets|csproj|pml|txt)$|PACKAGE\.md")
                && Path.GetFileName(file) != $"{nameof(LinkTests)}.cs"
            from line in File.ReadLines(Path.Combine(Repository.Folder, file))
            where line.Contains(".md", StringComparison.Ordinal)
            from link in Regex.Matches(line, $@"({Page})(?:#([-\w]+))?")
            select (File: file, Page: link.Groups[1].Value, Anchor: link.Groups[2].Value)).ToList();

        Assert.NotEmpty(links);
        AssertNone("Broken links", links.Where(link => !Exists($"src/docs/{link.Page}", link.Anchor))
            .Select(link => $"{link.File} -> {link.Page}#{link.Anchor}".TrimEnd('#')));
    }

    [Fact]
    public void The_index_links_to_every_page_of_the_manual()
    {
        var pages = MarkdownPage.All.Select(page => page.Name).Where(name => name.StartsWith("src/docs/", StringComparison.Ordinal));
        var listed = MarkdownPage.Read(Index).RelativeLinks.Select(link => link.Path).Append(Index);

        AssertNone($"Pages that {Index} does not link to", pages.Except(listed));
    }

    /// <summary>A package's readme is shown outside the repository, where relative links lead nowhere.</summary>
    [Fact]
    public void The_package_readme_has_no_relative_links() => Assert.Empty(MarkdownPage.Read("src/PACKAGE.md").RelativeLinks);

    [Fact]
    public void Links_and_headings_are_found_outside_code_only()
    {
        var page = new MarkdownPage("src/docs/a.md", """
            # `zab lock`, step-by-step
            [One](../b.md#x), ![two](images/c.png), [`three`](#y), [external](https://example.com/), `[code](d.md)`
            ```
            # comment [code](e.md)
            ```
            ## Limits
            ## Limits
            """.ReplaceLineEndings("\n"));

        Assert.Equal([("src/b.md", "x"), ("src/docs/images/c.png", ""), ("src/docs/a.md", "y")], page.RelativeLinks);
        Assert.Equal(["zab-lock-step-by-step", "limits", "limits-1"], page.Anchors);
    }

    private static bool Exists(string path, string anchor) =>
        Path.Exists(Path.Combine(Repository.Folder, path))
        && (anchor == "" || !path.EndsWith(".md", StringComparison.Ordinal) || MarkdownPage.Read(path).Anchors.Contains(anchor));

    private static void AssertNone(string what, IEnumerable<string> faults)
    {
        var list = string.Join('\n', faults);
        Assert.True(list == "", $"{what}:\n{list}");
    }
}
