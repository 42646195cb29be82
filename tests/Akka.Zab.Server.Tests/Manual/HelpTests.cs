using System.CommandLine;
using System.Text.RegularExpressions;

namespace Akka.Zab.Server.Tests.Manual;

/// <summary><c>zab --help</c> is an overview by task, and each command's own help has the details.</summary>
public class HelpTests
{
    [Fact]
    public void Every_command_is_in_exactly_one_group() => Assert.Equal(
        ZabCommand.Create().Subcommands.Select(command => command.Name).Order(),
        Groups().SelectMany(group => group.Commands).Order());

    [Fact]
    public void The_overview_has_one_line_of_at_most_80_columns_for_each_command()
    {
        var lines = HelpOf("").Split('\n');

        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(ZabCommand.Create().Subcommands.Count, lines.Count(line => Regex.IsMatch(line, "^ +[^ -]")));
    }

    [Fact]
    public void The_command_reference_has_the_same_groups()
    {
        var page = MarkdownPage.Read("src/docs/reference/commands.md").Text;

        Assert.NotEmpty(Groups());
        Assert.All(Groups(), group => Assert.Contains(
            $"| {group.Title} | {string.Join(", ", group.Commands.Select(name => $"[`{name}`](#zab-{name})"))} |",
            page));
    }

    [Theory]
    [InlineData("lock", "ZAB_FENCING_TOKEN")]
    [InlineData("restore", "Example:")]
    [InlineData("migrate follow", "--zoo-cfg")]
    public void Details_are_only_in_the_help_of_the_command(string command, string detail)
    {
        Assert.Contains(detail, HelpOf(command));
        Assert.DoesNotContain(detail, HelpOf(""));
    }

    internal static string HelpOf(string command)
    {
        using var help = new StringWriter { NewLine = "\n" };
        var parsed = ZabCommand.Create().Parse($"{command} --help");
        Assert.Empty(parsed.Errors);
        Assert.Equal(0, parsed.Invoke(new InvocationConfiguration { Output = help }));
        return help.ToString();
    }

    static IEnumerable<(string Title, IEnumerable<string> Commands)> Groups() =>
        Regex.Matches(HelpOf(""), @"\n(.+):\n(?:  ([a-z]\S*)  +\S.*\n)+")
            .Select(table => (table.Groups[1].Value, table.Groups[2].Captures.Select(name => name.Value)));
}
