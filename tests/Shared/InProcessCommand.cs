using System.Text;
using Akka.Zab.Server;
using Akka.Zab.Server.Cli;

namespace Akka.Zab.Testing;

/// <summary>Runs a command in this process. Only what it prints as text is captured, not raw bytes.</summary>
internal static class InProcessCommand
{
    private static readonly AsyncLocal<Action<string>?> _output = new(), _errors = new();

    static InProcessCommand()
    {
        Console.SetOut(new Router(_output, Console.Out));
        Console.SetError(new Router(_errors, Console.Error));
    }

    public static async Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        StringBuilder output = new(), errors = new();
        var code = await RunAsync(arguments, text => output.Append(text), text => errors.Append(text), default);
        return (code, $"{output}", $"{errors}");
    }

    /// <summary>Passes each text on as it is printed, and returns the exit code.</summary>
    public static async Task<int> RunAsync(
        string[] arguments, Action<string> output, Action<string> errors, CancellationToken stop)
    {
        (_output.Value, _errors.Value) = (output, errors);
        try
        {
            return await CommandLineParser.Parse(ZabCommand.Create(), arguments).InvokeAsync(
                new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, stop);
        }
        catch (RefusedException refused)
        {
            errors(refused.Message);
            return refused.Code;
        }
    }

    /// <summary>Keeps apart the output of tests that run at the same time.</summary>
    private sealed class Router(AsyncLocal<Action<string>?> captured, TextWriter console) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write($"{value}");

        public override void Write(string? value)
        {
            if (captured.Value is { } print) print(value ?? "");
            else console.Write(value);
        }
    }
}
