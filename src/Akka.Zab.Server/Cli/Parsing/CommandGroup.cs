using System.CommandLine;

namespace Akka.Zab.Server.Cli;

/// <summary>The commands for one task, each with its line in <c>zab --help</c>.</summary>
internal sealed record CommandGroup(string Title, params (Command Command, string Summary)[] Entries);
