using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Akka.Zab.Server.Tests.Compatibility;

/// <summary>
/// Runs client programs, one after the other, against one ensemble. A scenario can print "kill PORT" to have a server killed,
/// and then reads "killed". It prints "scenario done" at its end. The killed server stays down until then, so that no client
/// reconnects to it.
/// </summary>
public sealed class ScenarioRunner : IAsyncDisposable, IAsyncLifetime
{
    /// <summary>A placeholder for the connect string in a program's arguments.</summary>
    public const string Hosts = "HOSTS";

    static readonly TimeSpan _patience = TimeSpan.FromSeconds(120);

    ServerProcesses? _ensemble;

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    /// <summary>The path of a scenario's source file.</summary>
    public static string File(string name) => Path.Combine(AppContext.BaseDirectory, "Compatibility", name);

    /// <summary>Runs a scenario, and fails with its output if it does not complete.</summary>
    public async Task RunAsync(string program, params string[] arguments)
    {
        _ensemble ??= await ServerProcesses.StartAsync();
        for (var i = 0; i < arguments.Length; i++)
            if (arguments[i] == Hosts) arguments[i] = _ensemble.Hosts;
        var output = new StringBuilder();
        var killed = 0;
        using var process = new Command([program, .. arguments]).Start();
        process.ErrorDataReceived += (_, line) => { lock (output) output.AppendLine(line.Data); };
        process.BeginErrorReadLine();
        using var patience = new CancellationTokenSource(_patience);
        try
        {
            while (await process.StandardOutput.ReadLineAsync(patience.Token) is { } line)
            {
                lock (output) output.AppendLine(line);
                if (!line.StartsWith("kill ", StringComparison.Ordinal)) continue;
                killed = _ensemble.ServerAt(int.Parse(line.AsSpan(5), CultureInfo.InvariantCulture));
                // zab dev would restart the server at once.
                ZabProcess.Signal(_ensemble.Dev.Id, "STOP");
                _ensemble.Kill(killed);
                await process.StandardInput.WriteAsync("killed\n");
                await process.StandardInput.FlushAsync(patience.Token);
            }
            await process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            lock (output) Assert.Fail($"The scenario did not end.\n{output}");
        }
        finally
        {
            if (killed != 0) ZabProcess.Signal(_ensemble.Dev.Id, "CONT");
        }
        if (killed != 0) await _ensemble.ServeAgainAsync(killed);
        lock (output)
            Assert.True(process.ExitCode == 0 && output.ToString().Contains("scenario done"), output.ToString());
    }

    /// <summary>Runs a program that needs no ensemble, such as a compiler.</summary>
    public static async Task<(int ExitCode, string Output)> ToolAsync(string program, params string[] arguments)
    {
        try
        {
            return await new Command([program, .. arguments]).RunAsync(_patience);
        }
        catch (TimeoutException)
        {
            return (-1, $"{program} did not end.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_ensemble is not null) await _ensemble.DisposeAsync();
        _ensemble = null;
    }
}
