using System.Text.RegularExpressions;

namespace Akka.Zab.Testing;

/// <summary>A Markdown file of the repository: its links, anchors and C# samples.</summary>
/// <param name="Name">The path from the repository's root, with forward slashes.</param>
/// <param name="Text">The content.</param>
internal sealed partial record MarkdownPage(string Name, string Text)
{
    public static IReadOnlyList<MarkdownPage> All { get; } = [.. SourceFiles("*.md").Select(Read)];

    /// <summary>The code blocks of all languages.</summary>
    public IEnumerable<string> CodeBlocks => CodeBlock().Matches(Text).Select(block => block.Groups[2].Value);

    /// <summary>The C# code blocks.</summary>
    public IEnumerable<string> Samples =>
        CodeBlock().Matches(Text).Where(block => block.Groups[1].Value == "csharp").Select(block => block.Groups[2].Value);

    /// <summary>The samples that are complete file-based programs.</summary>
    public IEnumerable<string> Programs => Samples.Where(sample => sample.StartsWith("#:", StringComparison.Ordinal));

    /// <summary>The targets of relative links and images, as paths from the repository's root.</summary>
    public IEnumerable<(string Path, string Anchor)> RelativeLinks =>
        from link in Link().Matches(CodeSpan().Replace(Prose, "code"))
        let target = link.Groups[1].Value
        where !target.Contains(':')
        let parts = target.Split('#', 2)
        select (parts[0] == "" ? Name : Resolve(Uri.UnescapeDataString(parts[0])), parts.ElementAtOrDefault(1) ?? "");

    /// <summary>The anchors that GitHub gives the headings. A repeated heading gets the suffix -1, -2, and so on.</summary>
    public IEnumerable<string> Anchors =>
        Heading().Matches(Prose)
            .Select(heading => NotInAnchor().Replace(Link().Replace(heading.Groups[1].Value, ""), "").ToLowerInvariant().Replace(' ', '-'))
            .GroupBy(anchor => anchor)
            .SelectMany(same => same.Select((anchor, index) => index == 0 ? anchor : $"{anchor}-{index}"));

    private string Prose => CodeBlock().Replace(Text, "");

    /// <summary>Returns the first code block that contains a text.</summary>
    public string BlockWith(string text) => CodeBlocks.First(block => block.Contains(text, StringComparison.Ordinal));

    public static MarkdownPage Read(string name) =>
        new(name, File.ReadAllText(Path.Combine(Repository.Folder, name)).ReplaceLineEndings("\n"));

    /// <summary>The files that match a pattern, without build output and hidden folders.</summary>
    public static IEnumerable<string> SourceFiles(string pattern) => SourceFiles(new DirectoryInfo(Repository.Folder), pattern);

    private static IEnumerable<string> SourceFiles(DirectoryInfo folder, string pattern) =>
        folder.EnumerateFiles(pattern).Select(file => NameOf(file.FullName)).Concat(folder.EnumerateDirectories()
            .Where(child => child.Name is not ("bin" or "obj" or "artifacts" or "node_modules" or ['.', ..]))
            .SelectMany(child => SourceFiles(child, pattern)));

    private static string NameOf(string path) => Path.GetRelativePath(Repository.Folder, path).Replace('\\', '/');

    private string Resolve(string target) =>
        NameOf(Path.Combine(Repository.Folder, Path.GetDirectoryName(Name)!, target));

    [GeneratedRegex(@"^ *```(\w*)\n(.*?)^ *```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("`[^`\n]+`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"\]\(([^)\s]+)[^)]*\)")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ +(.+?) *$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchor();
}
