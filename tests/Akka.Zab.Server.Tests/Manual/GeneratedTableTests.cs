using System.Text.RegularExpressions;
using Akka.Zab.Server.Tests.Examples;
using YamlDotNet.RepresentationModel;

namespace Akka.Zab.Server.Tests.Manual;

/// <summary>
/// Each table that follows a <c>generated: NAME</c> comment in the manual equals its source. With
/// <c>REWRITE_MANUAL=1</c> in the environment, the tests write the tables into the pages.
/// </summary>
public class GeneratedTableTests
{
    const string Table = @"(?<=<!-- generated: (.+) -->\n)(?:\|.*\n)*";

    [Fact]
    public void The_command_tables_are_those_of_the_help() =>
        Compare("src/docs/reference/commands.md", CommandTables.All());

    [Fact]
    public void The_alert_table_is_that_of_the_rules()
    {
        using var file = File.OpenText(Path.Combine(Repository.Hocon, "alerts.yml"));
        var yaml = new YamlStream();
        yaml.Load(file);
        var rows =
            from ruleGroup in (YamlSequenceNode)yaml.Documents[0].RootNode["groups"]
            from rule in (YamlSequenceNode)ruleGroup["rules"]
            let text = rule["annotations"]
            select new[]
            {
                $"`{rule["alert"]}`", $"{rule["labels"]["severity"]}", $"{text["summary"]}", $"{text["description"]}",
            };

        Compare(
            "src/docs/operate/monitoring.md",
            new() { ["alerts"] = [["alert", "severity", "meaning", "what to do"], .. rows] });
    }

    static void Compare(string name, Dictionary<string, string[][]> tables)
    {
        var page = MarkdownPage.Read(name).Text;
        Assert.Equal(tables.Keys.Order(), Regex.Matches(page, Table).Select(table => table.Groups[1].Value).Order());
        var generated = Regex.Replace(page, Table, table => Markdown(tables[table.Groups[1].Value]));
        if (Environment.GetEnvironmentVariable("REWRITE_MANUAL") == "1")
            File.WriteAllText(Path.Combine(Repository.Folder, name), generated);

        Assert.True(
            generated == MarkdownPage.Read(name).Text,
            $"A table of {name} differs from its source. Run this test with REWRITE_MANUAL=1 to update it.");
    }

    static string Markdown(string[][] rows)
    {
        var lines = rows.Select(row => $"| {string.Join(" | ", row.Select(cell => cell.Replace("|", @"\|")))} |\n");
        return $"{lines.First()}{string.Concat(rows[0].Select(_ => "|---"))}|\n{string.Concat(lines.Skip(1))}";
    }
}
