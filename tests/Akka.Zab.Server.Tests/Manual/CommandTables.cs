using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Zab.Server.Cli.Connections;
using Akka.Zab.Server.Cli.History;
using Command = System.CommandLine.Command;

namespace Akka.Zab.Server.Tests.Manual;

/// <summary>Builds the tables of the command reference from the definitions that <c>--help</c> prints.</summary>
internal static class CommandTables
{
    /// <summary>Matches a quotation, an option, a variable, a setting or the syntax of a member.</summary>
    const string Code = """
        "(?<code>[^"]+)"|'(?<code>zab [^']+)'|(?<code>\B--?[a-z][-a-z]*|ZAB_\w+|akka\.zab\.[-.=\w]*\w|ID=HOST\S+\])
        """;

    /// <summary>The options that have one table for all commands.</summary>
    static readonly Option[] _connection =
        [.. new ConnectionOptions().For(logsIn: true, usesDefaultAcl: false).Where(option => !option.Hidden)];

    /// <summary>Every command, by its full name, such as <c>zab acl get</c>.</summary>
    public static Dictionary<string, Command> Commands { get; } = Below("zab", ZabCommand.Create()).ToDictionary();

    /// <summary>Returns the rows of each table, with the header first.</summary>
    public static Dictionary<string, string[][]> All()
    {
        var tables = Commands.Where(entry => entry.Value.Subcommands.Count == 0)
            .ToDictionary(entry => entry.Key, entry => TableOf(entry.Value));
        tables["connection options"] = [["option", "meaning"], .. _connection.Select(RowOf)];
        tables["commands"] =
        [
            ["task", "commands"],
            .. from task in HelpTests.Groups()
               let links = task.Commands.Select(name => $"[`{name}`](#zab-{name})")
               select new[] { task.Title, string.Join(", ", links) },
        ];
        tables["spellings"] =
        [
            ["option", "also"],
            .. from option in Commands.Values.SelectMany(command => command.Options).DistinctBy(option => option.Name)
               from alias in option.Aliases
               where alias.Length > 2
               select new[] { $"`{option.Name}`", $"`{alias}`" },
        ];
        return tables;
    }

    static IEnumerable<(string, Command)> Below(string name, Command parent) => parent.Subcommands.SelectMany(
        command => Below($"{name} {command.Name}", command).Prepend(($"{name} {command.Name}", command)));

    static string[][] TableOf(Command command)
    {
        var connects = command.Options.Any(option => option.Name == "--tls");
        var own = command.Options
            .Where(option => !option.Hidden && !(connects && _connection.Any(shared => shared.Name == option.Name)));
        string[][] rows = [["argument or option", "meaning"], .. command.Arguments.Select(RowOf), .. own.Select(RowOf)];
        return connects ? [.. rows, ["`--servers` and others", "[Connection options](#connection-options)"]] : rows;
    }

    static string[] RowOf(Argument argument) =>
        [$"`<{argument.Name}>`", Meaning(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null)];

    static string[] RowOf(Option option)
    {
        var name = $"{option.Name} {option.HelpName}".TrimEnd();
        var names = option.Aliases.Where(alias => alias.Length == 2).Append(name).Select(text => $"`{text}`");
        var meaning = Meaning(option, option.HasDefaultValue ? option.GetDefaultValue() : null);
        return [string.Join(", ", names), option.Required ? $"Required. {meaning}" : meaning];
    }

    static string Meaning(Symbol symbol, object? fallback)
    {
        // The page explains the forms of a point once.
        var text = Regex.Replace(symbol.Description!.Replace($" {PointOptions.Forms}", ""), Code, "`${code}`");
        // A default that the text explains may depend on the machine, as the current user does.
        if (fallback is false or -1 || text.Contains("default:", StringComparison.OrdinalIgnoreCase)) return text;
        var value = fallback is string[] values
            ? string.Join(' ', values)
            : Convert.ToString(fallback, CultureInfo.InvariantCulture);
        return string.IsNullOrEmpty(value) ? text : $"{text} Default: `{value}`.";
    }
}
