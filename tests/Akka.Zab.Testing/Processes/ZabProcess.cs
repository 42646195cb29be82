using System.Diagnostics;
using System.Text;
using System.Threading.Channels;

namespace Akka.Zab.Testing;

/// <summary>The <c>zab</c> program, as a process whose output is read line by line.</summary>
public sealed class ZabProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly StringBuilder _output = new();
    private readonly TextWriter _log;
    private int _openStreams = 2;

    private ZabProcess(Command command)
    {
        // With W^X the runtime maps its code from a file, to which a wrapper's file size limit would apply.
        if (command.Line[0] != Command.DotNetHost) command = command.With("DOTNET_EnableWriteXorExecute", "0");
        _process = command.InOwnSession().Start();
        _log = ServerLogs.Create(_process.Id);
        _log.WriteLine(command);
        _process.OutputDataReceived += (_, line) => Received(line.Data);
        _process.ErrorDataReceived += (_, line) => Received(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The <c>zab.dll</c> that <c>ZAB_PROGRAM</c> names; by default the one that was built with the tests.</summary>
    public static string Program =>
        Environment.GetEnvironmentVariable("ZAB_PROGRAM") ?? Path.Combine(AppContext.BaseDirectory, "zab.dll");

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>Everything that the process has printed so far, on both streams.</summary>
    public string Output
    {
        get { lock (_output) return _output.ToString(); }
    }

    /// <summary><see cref="Output"/>, followed by the exit code if the process has exited.</summary>
    public string Transcript => HasExited ? $"{Output}exit code {_process.ExitCode}\n" : Output;

    /// <summary>The command line of <c>zab</c>, for callers that manage the process themselves.</summary>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="build">The <c>zab.dll</c> to run; <see cref="Program"/> by default.</param>
    public static Command CommandFor(string[] arguments, string? build = null) =>
        new([Command.DotNetHost, build ?? Program, .. EndingWithInput(arguments)]);

    public static ZabProcess Start(params string[] arguments) => new(CommandFor(arguments));

    /// <summary>Starts any program as it is.</summary>
    public static ZabProcess StartCommand(Command command) => new(command);

    /// <summary>Starts <c>zab</c> with additional environment variables.</summary>
    public static ZabProcess StartWith(IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        new(CommandFor(arguments).With(environment));

    /// <summary>Starts the <c>zab.dll</c> of another build.</summary>
    public static ZabProcess StartBuild(string program, IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        new(CommandFor(arguments, program).With(environment));

    /// <summary>Starts <c>zab</c> with a file size limit (<c>ulimit -f</c>).</summary>
    public static ZabProcess StartWithFilesOf(int maxKiB, params string[] arguments) =>
        new(CommandFor(arguments).Under("/bin/bash", "-c", $"trap '' XFSZ; ulimit -f {maxKiB}; exec \"$@\"", "bash"));

    /// <summary>Starts <c>zab</c> with a limit on open files (<c>ulimit -n</c>).</summary>
    public static ZabProcess StartWithOpenFiles(int max, params string[] arguments) =>
        new(CommandFor(arguments).Under("/bin/bash", "-c", $"ulimit -n {max}; exec \"$@\"", "bash"));

    /// <summary>Starts <c>zab</c> with its standard output redirected to a file.</summary>
    public static ZabProcess StartWithOutput(string file, params string[] arguments) =>
        new(CommandFor(arguments).Under("/bin/bash", "-c", "exec \"$@\" >\"$0\"", file));

    /// <summary>Starts a bash script in which <c>$ZAB</c> runs the program against these servers.</summary>
    public static ZabProcess StartScript(string servers, string script) =>
        new(new Command("/bin/bash", "-c", script).With("ZAB", $"{CommandFor([])}").With("ZAB_SERVERS", servers));

    /// <summary>Runs a script of <see cref="StartScript"/> to its end, and returns what it prints.</summary>
    /// <exception cref="InvalidOperationException">It has another exit code.</exception>
    public static async Task<string> RunScriptAsync(string servers, int exitCode, string script)
    {
        await using var zab = StartScript(servers, script);
        if (await zab.ExitAsync() != exitCode) throw new InvalidOperationException(zab.Transcript);
        return zab.Output.TrimEnd();
    }

    /// <summary>Starts an installed <c>zab</c> executable.</summary>
    public static ZabProcess StartProgram(string program, params string[] arguments) =>
        new(new Command([program, .. EndingWithInput(arguments)]));

    /// <summary>Runs <c>zab</c> to its end.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        await using var zab = Start(arguments);
        return (await zab.ExitAsync(), zab.Output);
    }

    /// <summary>Sends a signal to a process that may have exited already, such as a server that <c>zab dev</c> started.</summary>
    public static void Signal(int process, string signal) => _ = Command.Signal(process, signal);

    /// <summary>Reads the remaining lines, until the process exits.</summary>
    public IAsyncEnumerable<string> LinesAsync() => _lines.Reader.ReadAllAsync();

    /// <summary>Waits for the next line that contains <paramref name="text"/>.</summary>
    public async Task<string> LineAsync(string text)
    {
        using var timeout = new CancellationTokenSource(Hang.Limit);
        try
        {
            while (true)
            {
                var line = await _lines.Reader.ReadAsync(timeout.Token);
                if (line.Contains(text, StringComparison.Ordinal)) return line;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            throw new InvalidOperationException($"No line contains \"{text}\". The output was:\n{Output}", e);
        }
    }

    /// <summary>Waits for the process to exit and returns its exit code.</summary>
    public async Task<int> ExitAsync()
    {
        using var timeout = new CancellationTokenSource(Hang.Limit);
        await _process.WaitForExitAsync(timeout.Token);
        return _process.ExitCode;
    }

    /// <summary>Sends <c>SIGTERM</c>, as a service manager does.</summary>
    public void Terminate() => Signal(_process.Id, "TERM");

    /// <summary>Writes to its standard input.</summary>
    public void Type(string text) => _process.StandardInput.Write(text);

    /// <summary>Closes its standard input, as the death of this process would.</summary>
    public void EndInput() => _process.StandardInput.Close();

    /// <summary>Kills the process and its children. A graceful shutdown (<see cref="Terminate"/>) takes a server a second.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
        }
        _process.Dispose();
    }

    /// <summary>Makes servers stop when their input ends, so that none outlives a test process that crashes.</summary>
    private static string[] EndingWithInput(string[] arguments) =>
        arguments is ["server" or "dev", ..] ? [.. arguments, "--until-input-ends"] : arguments;

    private void Received(string? line)
    {
        if (line is null)
        {
            if (Interlocked.Decrement(ref _openStreams) > 0) return;
            _log.Dispose();
            _lines.Writer.Complete();
            return;
        }
        lock (_output)
        {
            _output.AppendLine(line);
            _log.WriteLine(line);
        }
        _lines.Writer.TryWrite(line);
    }
}
