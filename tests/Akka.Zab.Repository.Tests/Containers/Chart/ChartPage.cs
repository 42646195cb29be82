using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>The manual's page on the chart.</summary>
internal static class ChartPage
{
    private static readonly MarkdownPage Page = MarkdownPage.Read("src/docs/operate/kubernetes.md");

    /// <summary>Returns a code block of the section whose heading begins with these words.</summary>
    public static string Block(string heading, int index = 0) => Regex.Split(Page.Text, "\n##+ ")
        .Single(section => section.StartsWith(heading, StringComparison.Ordinal))
        .Split("```")[(2 * index) + 1].Split('\n', 2)[1];
}
