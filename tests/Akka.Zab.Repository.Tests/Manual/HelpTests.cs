using System.CommandLine;
using System.Text.RegularExpressions;
using Akka.Zab.Server.Cli.Connections;
using Command = System.CommandLine.Command;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary><c>zab --help</c> is an overview by task, and each command's own help has the details.</summary>
public class HelpTests
{
    /// <summary>Every command, by its full name, such as <c>zab acl get</c>.</summary>
    private static readonly Dictionary<string, Command> _commands = Below("zab", ZabCommand.Create()).ToDictionary();

    [Fact]
    public void Every_command_option_and_argument_has_a_description() => Assert.Empty(
        from command in _commands
        from symbol in command.Value.Children.Append(command.Value)
        where !symbol.Hidden && string.IsNullOrWhiteSpace(symbol.Description)
        select $"{command.Key}: {symbol.Name}");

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
    public void A_command_lists_its_own_options_before_the_connection_options()
    {
        var shared = new ConnectionOptions().All.Select(option => option.Name).Append("--help").ToHashSet();
        var helps = _commands.Keys.Select(name => OptionsOf(name["zab ".Length..]))
            .Where(options => options.Contains("--tls")).ToArray();

        Assert.NotEmpty(helps);
        Assert.All(helps, options => Assert.Equal(options.OrderBy(shared.Contains), options));
    }

    [Fact]
    public void Only_the_commands_that_use_the_default_ACL_list_it() => Assert.Equal(
        ["zab create", "zab import", "zab lock", "zab set"],
        _commands.Keys.Where(name => OptionsOf(name["zab ".Length..]).Contains("--default-acl")).Order());

    [Theory]
    [InlineData("get /a", "--default-acl auth::r")]
    [InlineData("delete /a", "--json")]
    [InlineData("quota delete /a", "--json")]
    [InlineData("status", "--auth a:b --auth-file f --sasl a:b --sasl-file f")]
    public void An_option_without_effect_is_accepted_but_not_listed(string command, string options)
    {
        Assert.Empty(ZabCommand.Create().Parse($"{command} {options}").Errors);
        Assert.Empty(OptionsOf(command).Intersect(options.Split(' ')));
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

    [Theory]
    [InlineData("import", "JSON: the counts")]
    [InlineData("lock", "The program inherits")]
    [InlineData("watch", "can be skipped")]
    public void Usage_and_options_come_before_the_details(string command, string detail) =>
        Assert.Matches($"(?s)Usage:.*Options:.*{detail.Replace(" ", @"\s+")}", HelpOf(command));

    [Theory]
    [InlineData("help", "")]
    [InlineData("help help", "")]
    [InlineData("help members add", "members add")]
    [InlineData("members help add", "members add")]
    [InlineData("help dev -- x", "dev")]
    public void The_word_help_prints_the_help(string line, string command)
    {
        using var help = new StringWriter { NewLine = "\n" };
        var parsed = Parse(line);

        Assert.IsType<GroupedHelpAction>(parsed.Action);
        Assert.Equal(0, parsed.Invoke(new InvocationConfiguration { Output = help }));
        Assert.Equal(HelpOf(command), $"{help}");
    }

    [Theory]
    [InlineData("set /a help")]
    [InlineData("lock /a -- git help")]
    [InlineData("check help")]
    public void The_word_help_can_be_an_argument(string line) =>
        Assert.Equal(line, string.Join(' ', Parse(line).Tokens));

    [Theory]
    [InlineData("", "  status ")]
    [InlineData("members", "  unpublish ")]
    [InlineData("acl", "  get ")]
    [InlineData("quota", "  delete ")]
    [InlineData("migrate", "  cut-over ")]
    [InlineData("help statu", "did you mean status?")]
    public void A_missing_command_is_an_error_that_names_the_choices(string line, string choice)
    {
        using var errors = new StringWriter();
        var parsed = Parse(line);

        UsageErrors.Write(parsed, errors);

        Assert.NotEmpty(parsed.Errors);
        Assert.Contains(choice, $"{errors}");
    }

    private static IEnumerable<(string, Command)> Below(string name, Command parent) => parent.Subcommands.SelectMany(
        command => Below($"{name} {command.Name}", command).Prepend(($"{name} {command.Name}", command)));

    private static ParseResult Parse(string line) =>
        CommandLineParser.Parse(ZabCommand.Create(), line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    internal static string HelpOf(string command)
    {
        using var help = new StringWriter { NewLine = "\n" };
        var parsed = ZabCommand.Create().Parse($"{command} --help");
        Assert.Empty(parsed.Errors);
        Assert.Equal(0, parsed.Invoke(new InvocationConfiguration { Output = help }));
        return help.ToString();
    }

    private static string[] OptionsOf(string command) =>
        [.. Regex.Matches(HelpOf(command), @"(?m)^  (?:-\S, )*(--[-a-z]+)").Select(row => row.Groups[1].Value)];

    private static IEnumerable<(string Title, IEnumerable<string> Commands)> Groups() =>
        Regex.Matches(HelpOf(""), @"\n(.+):\n(?:  ([a-z]\S*)  +\S.*\n)+")
            .Select(table => (table.Groups[1].Value, table.Groups[2].Captures.Select(name => name.Value)));
}
