using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>
/// Runs client programs, one after the other, against one ensemble. A scenario can print "kill PORT" to have a server killed,
/// and then reads "killed". It prints "scenario done" at its end. The killed server stays down until then, so that no client
/// reconnects to it.
/// </summary>
public abstract class ScenarioRunner : IAsyncDisposable, IAsyncLifetime
{
    /// <summary>A placeholder for the connect string in a program's arguments.</summary>
    public const string Hosts = "HOSTS";

    /// <summary>The jars for TLS that the class path of Debian's <c>zookeeper.jar</c> lacks.</summary>
    public const string NettyJars = $"{ZooKeeperProcess.Codec}:{ZooKeeperProcess.Resolver}";

    private Task<string>? _hosts;

    /// <summary>The path at the end of the connect string; empty for none.</summary>
    public virtual string Chroot => "";

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    /// <summary>The path of a scenario's source file.</summary>
    public static string File(string name) => Path.Combine(AppContext.BaseDirectory, "Clients", name);

    /// <summary>Runs a scenario, and fails with its output if it does not complete.</summary>
    public async Task RunAsync(string program, params string[] arguments)
    {
        var output = new StringBuilder();
        var killed = 0;
        using var process = (await CommandAsync(program, arguments)).Start();
        process.ErrorDataReceived += (_, line) => { lock (output) output.AppendLine(line.Data); };
        process.BeginErrorReadLine();
        using var patience = new CancellationTokenSource(Hang.Limit);
        try
        {
            while (await process.StandardOutput.ReadLineAsync(patience.Token) is { } line)
            {
                lock (output) output.AppendLine(line);
                if (!line.StartsWith("kill ", StringComparison.Ordinal)) continue;
                killed = int.Parse(line.AsSpan(5), CultureInfo.InvariantCulture);
                await KillAsync(killed);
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
            if (killed != 0) await RestartAsync(killed);
        }
        lock (output)
            Assert.True(process.ExitCode == 0 && output.ToString().Contains("scenario done"), output.ToString());
    }

    /// <summary>Runs a program that needs no ensemble, such as a compiler.</summary>
    public static async Task<(int ExitCode, string Output)> ToolAsync(string program, params string[] arguments)
    {
        try
        {
            return await new Command([program, .. arguments]).RunAsync(Hang.Limit);
        }
        catch (TimeoutException)
        {
            return (-1, $"{program} did not end.");
        }
    }

    /// <summary>Starts the ensemble on first use, and returns a client's command for it.</summary>
    public async Task<Command> CommandAsync(string program, params string[] arguments)
    {
        var hosts = await (_hosts ??= StartAsync());
        return Configure(new Command([program, .. arguments.Select(argument => argument == Hosts ? hosts : argument)]));
    }

    public abstract ValueTask DisposeAsync();

    /// <summary>Starts the ensemble, and returns its connect string.</summary>
    protected abstract Task<string> StartAsync();

    /// <summary>Adds what a client needs to connect, apart from the addresses.</summary>
    protected virtual Command Configure(Command client) => client;

    protected abstract Task KillAsync(int port);

    protected abstract Task RestartAsync(int port);
}
