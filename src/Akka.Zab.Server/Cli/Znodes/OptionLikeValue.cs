using System.CommandLine;
using System.Text.RegularExpressions;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary>Tells a mistyped option of <c>set</c> or <c>create</c> from a value that starts with a dash.</summary>
internal static partial class OptionLikeValue
{
    private static readonly string[] _inputNames =
        ["file", "filename", "infile", "inputfile", "fromfile", "datafile", "valuefile", "readfile", "input", "in",
            "from", "read", "pipe"];

    /// <summary>Returns the option's name, without a value that may be a password; null for other text.</summary>
    public static string? NameIn(string text) => Name().Match(text) is { Success: true } name ? name.Value : null;

    /// <summary>Returns the error for text that was probably meant as an option; otherwise null.</summary>
    public static string? Explain(string text, Command command)
    {
        // Several words are another program's command line, or prose.
        if (command.Name is not ("set" or "create") || NameIn(text) is not { } name
            || text.Count(char.IsWhiteSpace) > 1) return null;
        var problem = $"\"{command.Name}\" has no option {name}";
        var plain = Plain(name);
        if (_inputNames.Contains(plain) || plain.Contains("stdin", StringComparison.Ordinal)
            || (plain.Length <= 5 && (IsNear(name, "--stdin") || IsNear(name, "--file"))))
            return $"{problem}. To read the value from standard input, give \"-\" as the value: - < FILE.";
        var root = command.Parents.OfType<Command>().Single();
        var own = command.Options.Concat(root.Options.Where(static option => option.Recursive));
        if ((name is "-p" or "--parents" ? name : Find(name, own)) is { } meant)
            return meant == name ? $"{name} is in one argument with other text." : $"{problem}; did you mean {meant}?";
        var other = root.Subcommands.Single(one => one.Name == (command.Name == "set" ? "create" : "set"));
        return Find(name, other.Options) is { } foreign ? $"{problem}; only \"{other.Name}\" has {foreign}." : null;
    }

    private static string? Find(string name, IEnumerable<Option> options) => options
        .SelectMany(static option => option.Aliases.Prepend(option.Name))
        .Where(option => option[0] == '-' && IsNear(name, option))
        .MinBy(option => Plain(option) != Plain(name));

    /// <summary>Only a name with two dashes may be misspelt or abbreviated, since "-server" is a Java flag.</summary>
    private static bool IsNear(string name, string option) => Plain(name) == Plain(option)
        || (name is ['-', '-', _, _, _, ..] && option is ['-', '-', ..]
            && (option.StartsWith(name, StringComparison.OrdinalIgnoreCase)
                || (Suggestion.For(name, [option]) is not null && Suggestion.For(option, [name]) is not null)));

    private static string Plain(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    // Word processors turn "--" into an en dash or an em dash.
    [GeneratedRegex(@"^(-{1,3}|[\u2013\u2014])[A-Za-z][\w.+-]*(?=[=:\s]|$)")]
    private static partial Regex Name();
}
