using System.CommandLine;

namespace Akka.Zab.Server.Cli;

/// <summary>
/// A command whose own help ends with exit codes, JSON fields and edge cases. They are not part of its description,
/// which the parent command's help lists too.
/// </summary>
internal sealed class DetailedCommand(string name, string description, string details) : Command(name, description)
{
    /// <summary>The paragraphs of the details, each on one line.</summary>
    public IEnumerable<string> Paragraphs => details.ReplaceLineEndings("\n")
        .Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select(static text => text.Replace('\n', ' '));
}
