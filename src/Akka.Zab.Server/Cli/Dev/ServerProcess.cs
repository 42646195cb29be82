using System.Diagnostics;
using System.Globalization;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Cli.Dev;

/// <summary>One server of a development ensemble: a process that runs this same program.</summary>
internal sealed class ServerProcess(DevOptions options, int id) : IDisposable
{
    public const string ConfigFile = "zab.conf";
    const string LogFile = "server.log";
    const string PidFile = "pid";

    Process? _process;

    public int Id => id;

    public int ProcessId => _process!.Id;

    /// <summary>How often it was started.</summary>
    public int Starts { get; private set; }

    /// <summary>When it was started, for how long it lasted.</summary>
    public DateTime StartedAt { get; private set; }

    /// <summary>Verifies that it would take its settings. Writes nothing.</summary>
    /// <exception cref="RefusedException">It would not; the message names the setting.</exception>
    public void Check()
    {
        if (options.Sets.Count == 0) return;
        var folder = options.Folder(id);
        var file = Path.Combine(folder, ConfigFile);
        ServerPlan.Read(GivenSettings.Read(
            () => SettingsFile.Parse(options.Hocon(id), file),
            new ServerOptions(file, folder, options.Sets, Log: null, UntilInputEnds: true)));
    }

    /// <summary>Makes its folder ready, and verifies that it could start there.</summary>
    /// <exception cref="RefusedException">It could not; the message says why.</exception>
    public void Prepare()
    {
        var folder = options.Folder(id);
        try
        {
            // Nobody else may run there, or write its log.
            DataFolder.Open(folder).Dispose();
            OwnerOnly.Open(Path.Combine(folder, LogFile), FileMode.Append).Dispose();
            WritePrivate(ConfigFile, options.Hocon(id));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"Server {id} cannot keep its data in {folder}: {e.Message}");
        }
        catch (ConfigurationException e)
        {
            throw new RefusedException(e.Message);
        }
    }

    /// <summary>Starts the process. Its standard input is the pipe by which it learns that it shall end.</summary>
    public void Start()
    {
        var folder = options.Folder(id);
        var config = Path.Combine(folder, ConfigFile);
        var start = new ProcessStartInfo { RedirectStandardInput = true, UseShellExecute = false };
        foreach (var part in ThisProgram.Command) start.ArgumentList.Add(part);
        start.FileName = start.ArgumentList[0];
        start.ArgumentList.RemoveAt(0);
        string[] arguments =
        [
            "server", "--config", config, "--data", folder, "--log", Path.Combine(folder, LogFile),
            "--until-input-ends",
        ];
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        foreach (var set in options.Sets)
        {
            start.ArgumentList.Add("--set");
            start.ArgumentList.Add(set);
        }

        _process?.Dispose();
        _process = Process.Start(start) ?? throw new RefusedException($"Server {id} could not be started.");
        StartedAt = DateTime.UtcNow;
        Starts++;
        try
        {
            WritePrivate(PidFile, _process.Id.ToString(CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            // The server runs; only those who look for the file miss it.
        }
    }

    /// <summary>Waits until it has ended, and says how.</summary>
    public async Task<int> ExitAsync(CancellationToken stop)
    {
        await _process!.WaitForExitAsync(stop);
        return _process.ExitCode;
    }

    /// <summary>Asks it to stop, and ends it if it has not after <paramref name="timeout"/>.</summary>
    public async Task StopAsync(TimeSpan timeout)
    {
        if (_process is null) return;
        try
        {
            _process.StandardInput.Close();
            using var limit = new CancellationTokenSource(timeout);
            await _process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }
        catch (IOException)
        {
            // The pipe broke: it is ending already.
            await _process.WaitForExitAsync();
        }
        File.Delete(Path.Combine(options.Folder(id), PidFile));
    }

    public void Dispose() => _process?.Dispose();

    void WritePrivate(string name, string text)
    {
        using var file = new StreamWriter(OwnerOnly.Open(Path.Combine(options.Folder(id), name), FileMode.Create));
        file.Write(text);
    }
}
