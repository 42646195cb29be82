using System.CommandLine;
using System.CommandLine.Help;
using Akka.Zab.Server;
using Akka.Zab.Server.Commands;
using Akka.Zab.Server.Commands.Locks;
using Akka.Zab.Server.Commands.Znodes;
using Akka.Zab.Server.Logs;
using Spectre.Console;

args = RawArguments.Recover(args);
if (args is [Supervisor.Verb, .. var supervised]) return Supervisor.Run(supervised);

if (Console.IsOutputRedirected)
{
    if (args is ["server" or "dev", ..]) Console.SetOut(new LogWriter(Console.OpenStandardOutput()));

    // No terminal says how wide it is, and nobody wants its colours in a file.
    AnsiConsole.Profile.Width = 200;
    AnsiConsole.Profile.Capabilities.Ansi = false;
    AnsiConsole.Profile.Capabilities.ColorSystem = ColorSystem.NoColors;
}

var root = new RootCommand("Akka.Zab: a coordination service that speaks ZooKeeper's protocol.")
{
    ServerCommand.Create(),
    CheckCommand.Create(),
    ConfigCommand.Create(),
    ServiceCommand.Create(),
    DevCommand.Create(),
    StatusCommand.Create(),
    MembersCommand.Create(),
    LeadCommand.Create(),
    ReadCommands.Get(),
    ReadCommands.List(),
    ReadCommands.Stat(),
    ReadCommands.Watch(),
    WriteCommands.Create(),
    WriteCommands.Set(),
    WriteCommands.Delete(),
    LockCommand.Create(),
    StoredDataCommands.Begin(),
    StoredDataCommands.Rejoin(),
    StoredDataCommands.Restore(),
};

root.Options.OfType<VersionOption>().Single().Action = new VersionAction();

var parsed = CommandLineParser.Parse(root, args);
if (parsed.Errors.Count > 0 && parsed.Action is not HelpAction)
{
    foreach (var error in UsageErrors.Of(parsed)) Console.Error.WriteLine($"zab: {error}");
    Console.Error.WriteLine("Try --help.");
    return ExitCode.Usage;
}

try
{
    // The commands see to signals themselves.
    return await parsed.InvokeAsync(
        new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
}
catch (RefusedException refused)
{
    Console.Error.WriteLine($"zab: {refused.Message}");
    return refused.Code;
}
catch (IOException e) when (args is not ["server" or "dev", ..])
{
    // For instance, standard output is a file on a full disk.
    Console.Error.WriteLine($"zab: {Refusals.Sentence(e)}");
    return ExitCode.Refused;
}
