using System.Text.RegularExpressions;
using Akka.Zab.Server.Tests.Manual;

namespace Akka.Zab.Server.Tests.Examples;

/// <summary>The headings and examples of the command reference match the program.</summary>
public class CommandsPageTests
{
    [Fact]
    public void The_page_has_a_section_for_each_command_and_for_no_other() =>
        Assert.Equal(CommandTables.Commands.Keys.Order(), Find("(?m)^### (zab .*)").Order());

    [Fact]
    public void The_examples_are_valid_command_lines()
    {
        var examples = Find(@"(?m)^zab ([^|<>#\n]*)").ToArray();

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Empty(ZabCommand.Create().Parse(example).Errors));
    }

    static IEnumerable<string> Find(string pattern) =>
        Regex.Matches(MarkdownPage.Read("src/docs/reference/commands.md").Text, pattern)
            .Select(match => match.Groups[1].Value);
}
