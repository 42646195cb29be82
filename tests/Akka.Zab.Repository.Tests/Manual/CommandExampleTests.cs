using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The program accepts the <c>zab</c> command lines in the code blocks of every page.</summary>
public class CommandExampleTests
{
    /// <summary>Matches the arguments up to a comment, an operator of the shell or a HOCON block.</summary>
    private const string Example =
        """(?m)^ *(?:\$ )?zab(?: +(?:'(?<word>[^']*)'|"(?<word>[^"]*)"|(?<word>[^\s|<>#&;{]+)))+""";

    [Fact]
    public void The_examples_are_valid_command_lines()
    {
        var examples = (
            from page in MarkdownPage.All
            from block in page.CodeBlocks
            from line in Regex.Matches(block.Replace("\\\n", " "), Example)
            select (page.Name, Words: line.Groups["word"].Captures.Select(word => word.Value).ToArray())).ToArray();

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Empty(
            CommandLineParser.Parse(ZabCommand.Create(), example.Words).Errors));
    }
}
