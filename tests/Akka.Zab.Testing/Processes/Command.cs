using System.Collections.Immutable;
using System.Diagnostics;
using System.Reflection;

namespace Akka.Zab.Testing;

/// <summary>A command line and its environment. Tests and benchmarks start their processes through this class.</summary>
/// <param name="Line">The program, followed by its arguments.</param>
public sealed record Command(params IReadOnlyList<string> Line)
{
    /// <summary>The <c>dotnet</c> executable that runs the tests.</summary>
    public static string DotNetHost => Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    /// <summary>The working directory; that of this process by default.</summary>
    public string Folder { get; init; } = "";

    /// <summary>True if standard error is not redirected. Set it if nobody reads that stream: a full pipe blocks the process.</summary>
    public bool InheritsErrors { get; init; }

    private ImmutableDictionary<string, string> Variables { get; init; } = [];

    /// <summary>Runs the entry point of an assembly, such as the <c>Program</c> of a test project.</summary>
    public static Command For(Assembly assembly, params IEnumerable<string> arguments) =>
        new([DotNetHost, assembly.Location, .. arguments]);

    /// <summary>Sends a signal such as <c>STOP</c> or <c>TERM</c> to a process.</summary>
    /// <returns>False if the process does not exist.</returns>
    public static bool Signal(int process, string signal)
    {
        using var kill = new Command("/bin/kill", $"-{signal}", $"{process}").Start();
        kill.WaitForExit();
        return kill.ExitCode == 0;
    }

    /// <summary>Adds an environment variable.</summary>
    public Command With(string name, string value) => this with { Variables = Variables.SetItem(name, value) };

    /// <summary>Adds environment variables.</summary>
    public Command With(IEnumerable<KeyValuePair<string, string>> variables) => this with { Variables = Variables.SetItems(variables) };

    /// <summary>Puts a wrapper such as <c>unshare</c> or <c>bash -c</c> before the program.</summary>
    public Command Under(params IEnumerable<string> wrapper) => this with { Line = [.. wrapper, .. Line] };

    /// <summary>
    /// Runs the program in its own session, on Linux, so that a test can suspend it. When the shell that started the tests
    /// exits, their process group is orphaned, and the kernel sends <c>SIGHUP</c> to it if a member is stopped.
    /// The process id stays the program's. Ctrl+C does not reach it, so it should exit when its input ends.
    /// </summary>
    public Command InOwnSession() => OperatingSystem.IsLinux() ? Under("setsid") : this;

    /// <summary>Runs the program under a shell that kills it when the shell's input ends, so that it cannot outlive this process.</summary>
    /// <param name="log">The file that receives its standard output and error.</param>
    public Command UntilInputEnds(string log = "/dev/null") => Under("/bin/sh", "-c", """
        exec 3<&0
        "$@" </dev/null >"$0" 2>&1 3<&- & program=$!
        { read -r _ <&3; kill -9 $program; } >/dev/null 2>&1 & watchdog=$!
        wait $program; code=$?
        kill $watchdog 2>/dev/null
        exit $code
        """, log);

    /// <summary>Starts the process with its standard streams redirected. Its input ends when this process does.</summary>
    public Process Start()
    {
        if (Tier.IsFirstOnly && Line[0] != DotNetHost)
            throw new InvalidOperationException($"A test that runs '{this}' needs [Trait(\"Tier\", \"System\")].");
        var start = new ProcessStartInfo(Line[0], Line.Skip(1))
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = !InheritsErrors,
        };
        // A reusable MSBuild node would keep the output open for 15 minutes after its command has ended.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        foreach (var (name, value) in Variables) start.Environment[name] = value;
        return Process.Start(start)!;
    }

    /// <summary>Runs the command to its end and returns its standard output, followed by its standard error.</summary>
    /// <param name="timeout">No limit by default.</param>
    /// <param name="input">Its standard input; empty by default.</param>
    /// <exception cref="TimeoutException">It did not exit in time, and was killed with its child processes.</exception>
    public async Task<(int ExitCode, string Output)> RunAsync(TimeSpan? timeout = null, string? input = null)
    {
        var (exitCode, output, errors) = await CaptureAsync(timeout, input);
        return (exitCode, output + errors);
    }

    /// <summary>Runs the command to its end and returns its standard output.</summary>
    /// <exception cref="InvalidOperationException">The exit code is not 0; the message has the output.</exception>
    public async Task<string> OutputAsync()
    {
        var (exitCode, output, errors) = await CaptureAsync(null, null);
        return exitCode == 0 ? output : throw Failure(exitCode, output + errors);
    }

    /// <summary>Runs the command to its end, blocking this thread, and discards its standard output.</summary>
    /// <exception cref="InvalidOperationException">The exit code is not 0; the message has its standard error.</exception>
    public void Run()
    {
        using var process = Start();
        process.StandardInput.Close();
        var (_, errors) = process.ReadAllText();
        if (process.WaitForExitStatus().ExitCode is not 0 and var exitCode) throw Failure(exitCode, errors);
    }

    public override string ToString() => string.Join(' ', Line);

    private InvalidOperationException Failure(int exitCode, string output) => new($"'{this}' exited with {exitCode}:\n{output}".Trim());

    private async Task<(int ExitCode, string Output, string Errors)> CaptureAsync(TimeSpan? timeout, string? input)
    {
        using var process = Start();
        var streams = process.ReadAllTextAsync();
        try
        {
            await Task.WhenAll(WriteInputAsync(process, input), streams, process.WaitForExitAsync())
                .WaitAsync(timeout ?? Timeout.InfiniteTimeSpan);
        }
        catch (TimeoutException e)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"'{this}' did not exit within {timeout}.", e);
        }
        var (output, errors) = await streams;
        return (process.ExitCode, output, errors);
    }

    private static async Task WriteInputAsync(Process process, string? input)
    {
        try
        {
            await using var writer = process.StandardInput;
            await writer.WriteAsync(input);
        }
        catch (IOException)
        {
            // The process has exited without reading all of its input. Its exit code and output say why.
        }
    }
}
