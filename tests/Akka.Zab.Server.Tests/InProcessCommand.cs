using System.Text;

namespace Akka.Zab.Server.Tests;

/// <summary>Runs a command in this process. Only what it prints as text is captured, not raw bytes.</summary>
internal static class InProcessCommand
{
    static readonly AsyncLocal<StringBuilder?> _output = new(), _errors = new();

    static InProcessCommand()
    {
        Console.SetOut(new Router(_output, Console.Out));
        Console.SetError(new Router(_errors, Console.Error));
    }

    public static async Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        StringBuilder output = new(), errors = new();
        (_output.Value, _errors.Value) = (output, errors);
        try
        {
            var code = await CommandLineParser.Parse(ZabCommand.Create(), arguments).InvokeAsync(
                new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
            return (code, $"{output}", $"{errors}");
        }
        catch (RefusedException refused)
        {
            return (refused.Code, $"{output}", $"{errors}{refused.Message}");
        }
    }

    /// <summary>Keeps apart the output of tests that run at the same time.</summary>
    sealed class Router(AsyncLocal<StringBuilder?> captured, TextWriter console) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write($"{value}");

        public override void Write(string? value)
        {
            if (captured.Value is { } text) text.Append(value);
            else console.Write(value);
        }
    }
}
