using System.CommandLine;

namespace Akka.Zab.Server.Cli;

/// <summary>
/// The aliases that the manual of 0.13 lists. No later manual does, so the release after 0.14 can drop them.
/// </summary>
internal static class OptionSpellings
{
    private static readonly Dictionary<string, string> _byName = new()
    {
        ["--akka-port"] = "--remote-port",
        ["--data"] = "--data-dir",
        ["--http-port"] = "--admin-port",
        ["--output"] = "--out",
        ["--version-is"] = "--from-version",
    };

    /// <summary>Adds the spellings as aliases to the options of a command and of its subcommands.</summary>
    public static void AddTo(Command command)
    {
        foreach (var option in command.Options)
            if (_byName.TryGetValue(option.Name, out var spelling)) option.Aliases.Add(spelling);
        foreach (var subcommand in command.Subcommands) AddTo(subcommand);
    }

    /// <summary>Removes the spellings from the options of one command.</summary>
    public static void RemoveFrom(Command command)
    {
        foreach (var option in command.Options)
            if (_byName.TryGetValue(option.Name, out var spelling)) option.Aliases.Remove(spelling);
    }
}
