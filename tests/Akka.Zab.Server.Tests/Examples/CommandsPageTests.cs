using System.CommandLine;
using System.Text.RegularExpressions;

namespace Akka.Zab.Server.Tests.Examples;

/// <summary>The command reference and <c>--help</c> list the same commands, arguments and options.</summary>
public class CommandsPageTests
{
    static readonly string _page = File.ReadAllText(Path.Combine(Repository.Folder, "src", "docs", "reference", "commands.md"));

    /// <summary>The text below each third-level heading.</summary>
    static readonly Dictionary<string, string> _sections = Regex.Matches(_page, @"^### (.*)\n((?:(?!##).*\n)*)", RegexOptions.Multiline)
        .ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);

    public static TheoryData<string> Commands => [.. WithSubcommands("zab")];

    [Fact]
    public void The_page_has_a_section_for_each_command_and_for_no_other() => Assert.Equal(
        WithSubcommands("zab").Order(), _sections.Keys.Where(heading => heading.Split(' ')[0] == "zab").Order());

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_section_has_the_arguments_and_options_of_its_command(string command)
    {
        var inHelp = Help(command, "Arguments").Select(row => row.Split(' ')[0])
            .Concat(Help(command, "Options").SelectMany(row => Names(row, "(?:^|, )(-[-a-zA-Z]+)")))
            .Except(["-h", "--help"]);

        // A section includes the shared options that it links to.
        var section = _sections[command];
        var shared = Names(section, @"\[(\w+ options)\]\(#").Select(name => _sections[char.ToUpperInvariant(name[0]) + name[1..]]);
        var onPage = shared.Append(section)
            .SelectMany(text => Names(text, @"(?m)^\| (`[^|]*) \|"))
            .SelectMany(cell => Names(cell, @"`(-[-a-zA-Z]+|<\w+>)"));

        Assert.Equal(inHelp.Order(), onPage.Order());
    }

    [Fact]
    public void The_examples_are_valid_command_lines()
    {
        var examples = Names(_page, @"(?m)^zab ([^|<>#\n]*)").ToArray();

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Empty(ZabCommand.Create().Parse(example).Errors));
    }

    static IEnumerable<string> WithSubcommands(string command) =>
        Help(command, command == "zab" ? "(?!Options).+" : "Commands")
            .SelectMany(row => WithSubcommands($"{command} {row.Split(' ')[0]}")).Prepend(command);

    /// <summary>Returns the first column of the tables in a command's help whose titles match a pattern.</summary>
    static IEnumerable<string> Help(string command, string table)
    {
        using var help = new StringWriter { NewLine = "\n" };
        ZabCommand.Create().Parse([.. command.Split(' ')[1..], "--help"]).Invoke(new InvocationConfiguration { Output = help });
        return Names(help.ToString(), $@"\n{table}:\n((?:  .*\n)*)").SelectMany(rows => Names(rows, @"(?m)^  (\S.*?)  "));
    }

    static IEnumerable<string> Names(string text, string pattern) => Regex.Matches(text, pattern).Select(match => match.Groups[1].Value);
}
