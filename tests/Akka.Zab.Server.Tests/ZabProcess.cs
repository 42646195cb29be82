using System.Diagnostics;
using System.Text;
using System.Threading.Channels;

namespace Akka.Zab.Server.Tests;

/// <summary>The program itself, as a process whose output is read line by line.</summary>
internal sealed class ZabProcess : IAsyncDisposable
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    readonly Process _process;
    readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    readonly StringBuilder _everything = new();

    ZabProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, line) => Received(line.Data);
        process.ErrorDataReceived += (_, line) => Received(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>Everything that it printed so far.</summary>
    public string Output
    {
        get { lock (_everything) return _everything.ToString(); }
    }

    public static ZabProcess Start(params string[] arguments) => Launch([Host, Program], arguments);

    /// <summary>Starts it with these variables in its environment.</summary>
    public static ZabProcess StartWith(IReadOnlyDictionary<string, string> environment, params string[] arguments)
        => Launch([Host, Program], arguments, environment);

    /// <summary>Starts another build of it.</summary>
    public static ZabProcess StartBuild(
        string program, IReadOnlyDictionary<string, string> environment, params string[] arguments)
        => Launch([Host, program], arguments, environment);

    /// <summary>Starts it with a limit on the size of each of its files, as the shell sets it.</summary>
    public static ZabProcess StartWithFilesOf(int maxKiB, params string[] arguments)
        => Launch(["/bin/bash", "-c", $"trap '' XFSZ; ulimit -f {maxKiB}; exec \"$@\"", "bash", Host, Program], arguments);

    /// <summary>Starts it with a limit on how many files and connections it may have open.</summary>
    public static ZabProcess StartWithOpenFiles(int max, params string[] arguments)
        => Launch(["/bin/bash", "-c", $"ulimit -n {max}; exec \"$@\"", "bash", Host, Program], arguments);

    /// <summary>Starts it with its output directed to a file.</summary>
    public static ZabProcess StartWithOutput(string file, params string[] arguments)
        => Launch(["/bin/bash", "-c", "exec \"$@\" >\"$0\"", file, Host, Program], arguments);

    /// <summary>Starts a bash script, in which <c>$ZAB</c> runs the program with these servers.</summary>
    public static ZabProcess StartScript(string servers, string script) => Launch(
        ["/bin/bash", "-c", script], [], new Dictionary<string, string> { ["ZAB"] = $"{Host} {Program}", ["ZAB_SERVERS"] = servers });

    /// <summary>Starts a copy that has been installed elsewhere.</summary>
    public static ZabProcess StartProgram(string program, params string[] arguments) => Launch([program], arguments);

    /// <summary>Where ZAB_PROGRAM names no other build, the one beside these tests.</summary>
    static string Program =>
        Environment.GetEnvironmentVariable("ZAB_PROGRAM") ?? Path.Combine(AppContext.BaseDirectory, "zab.dll");

    /// <summary>What runs programs of .NET.</summary>
    public static string Host => Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    static ZabProcess Launch(
        string[] program, string[] arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(program[0])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        // The runtime's own mappings are files, too, unless it is told otherwise.
        if (program[0] != Host) start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        foreach (var (name, value) in environment ?? new Dictionary<string, string>()) start.Environment[name] = value;
        foreach (var argument in program[1..]) start.ArgumentList.Add(argument);
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        // What serves until it is stopped ends with this process, too, however this process dies.
        if (arguments is ["server" or "dev", ..]) start.ArgumentList.Add("--until-input-ends");
        return new ZabProcess(Process.Start(start)!);
    }

    /// <summary>Runs it to its end.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        await using var zab = Start(arguments);
        return (await zab.ExitAsync(), zab.Output);
    }

    /// <summary>The next line that contains <paramref name="text"/>.</summary>
    public async Task<string> LineAsync(string text)
    {
        using var patience = new CancellationTokenSource(_patience);
        try
        {
            while (true)
            {
                var line = await _lines.Reader.ReadAsync(patience.Token);
                if (line.Contains(text, StringComparison.Ordinal)) return line;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            throw new InvalidOperationException($"No line has \"{text}\". The output was:\n{Output}", e);
        }
    }

    public async Task<int> ExitAsync()
    {
        using var patience = new CancellationTokenSource(_patience);
        await _process.WaitForExitAsync(patience.Token);
        return _process.ExitCode;
    }

    /// <summary>Asks it to stop, as a terminal or a service manager would.</summary>
    public void Terminate() => Signal(_process.Id, "TERM");

    /// <summary>Writes to its standard input.</summary>
    public void Type(string text) => _process.StandardInput.Write(text);

    /// <summary>Ends its standard input, as the death of this process would.</summary>
    public void EndInput() => _process.StandardInput.Close();

    /// <summary>Sends a signal to a process, which is named by its id only.</summary>
    public static void Signal(int process, string signal)
    {
        using var kill = Process.Start("/bin/kill", [$"-{signal}", $"{process}"]);
        kill.WaitForExit();
    }

    /// <summary>
    /// Kills it, with those that it has started: nobody looks at it any more, and to stop in good order takes a server a
    /// second. Who wants to see that asks for it (<see cref="Terminate"/>).
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
        }
        _process.Dispose();
    }

    void Received(string? line)
    {
        if (line is null) return;
        lock (_everything) _everything.AppendLine(line);
        _lines.Writer.TryWrite(line);
    }
}
