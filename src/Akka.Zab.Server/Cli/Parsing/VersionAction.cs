using System.CommandLine;
using System.CommandLine.Invocation;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli;

/// <summary>Prints the output of <c>zab --version</c>.</summary>
internal sealed class VersionAction : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.WriteLine($"{ProgramVersion.Build} on {ProgramVersion.Engine}");
        return ExitCode.Ok;
    }
}
