using System.CommandLine;
using System.CommandLine.Parsing;

namespace Akka.Zab.Server.Cli;

/// <summary>The words after the program's name in <c>zab lock</c>. Without <c>--</c>, the parser takes some.</summary>
internal static class ProgramArguments
{
    private const string Advice = "Put zab's options first, then \"--\", then the program.";

    /// <summary>Keeps a script from taking the help for a run of its program.</summary>
    /// <exception cref="RefusedException">A help option follows the program's name.</exception>
    public static void RefuseHelp(ParseResult parsed)
    {
        if (Taken(parsed).FirstOrDefault(static word => word is "-h" or "-?" or "--help") is not { } help) return;
        throw new RefusedException(
            $"{help} is an option of zab lock, so the program was not run. {Advice}", ExitCode.Usage);
    }

    /// <summary>Warns of the options, and the <c>--</c>, that the program does not get.</summary>
    public static void WarnOfTaken(ParseResult parsed)
    {
        if (Taken(parsed) is [_, ..] taken)
            Console.Error.WriteLine($"zab: warning: The program does not get {string.Join(", ", taken)}. {Advice}");
    }

    private static string[] Taken(ParseResult parsed) =>
        parsed.CommandResult.Command.Name == "lock" && parsed.GetResult("program") is { Tokens: [var name, ..] }
            ?
            [
                .. parsed.Tokens.SkipWhile(token => !ReferenceEquals(token, name))
                    .Where(static token => token.Type is TokenType.Option or TokenType.DoubleDash)
                    .Select(static token => token.Value),
            ]
            : [];
}
