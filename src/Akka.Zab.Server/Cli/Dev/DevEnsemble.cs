using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Host;
using Akka.Zab.Server.Host.Logs;

namespace Akka.Zab.Server.Cli.Dev;

/// <summary>Starts the servers of a development ensemble, reports its state, and restarts servers that exit.</summary>
internal sealed class DevEnsemble(DevOptions options)
{
    // A server limits its own shutdown, so only a hung one is killed. This process must live long enough to do that.
    private static readonly TimeSpan _stopTimeout = StopSignal.ShutdownTimeout;
    private static readonly TimeSpan _exitTimeout = _stopTimeout + TimeSpan.FromSeconds(3);

    private static readonly TimeSpan _statusTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan _shortInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan _steadyInterval = TimeSpan.FromSeconds(1);

    // A server that ran for this long is restarted at once; otherwise the restarts back off.
    private static readonly TimeSpan _stableUptime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _longestPause = TimeSpan.FromSeconds(10);

    private readonly ServerProcess[] _servers = [.. options.Ids.Select(id => new ServerProcess(options, id))];
    private bool _ready;

    public async Task<int> RunAsync()
    {
        using var signal = new StopSignal { ExitTimeout = _exitTimeout };
        if (options.UntilInputEnds) signal.WatchStandardInput();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(signal.Token);
        foreach (var id in options.Ids)
        {
            RefuseTakenPort(options.ClientPort + id - 1);
            RefuseTakenPort(options.RemotePort + id - 1);
        }
        foreach (var server in _servers) server.Check();
        Prepare();
        await DevResize.PrepareAsync(options, Say);
        try
        {
            SayHttp();
            foreach (var server in _servers) server.Start();
            Say($"{options.Servers} servers on {DevOptions.Host}, data in {options.Data}");
            foreach (var server in _servers) Say($"Akka address of server {server.Id}: {server.AkkaAddress}");
            var tasks = new List<Task> { WatchAsync(stop.Token) };
            foreach (var server in _servers) tasks.Add(KeepAsync(server, stop.Token));
            await (await Task.WhenAny(Task.WhenAll(tasks), Failed(tasks)));
            return ExitCode.Ok;
        }
        catch (OperationCanceledException) when (signal.Token.IsCancellationRequested)
        {
            return ExitCode.Ok;
        }
        finally
        {
            await stop.CancelAsync();
            Say("stopping");
            await Task.WhenAll(_servers.Select(server => server.StopAsync(_stopTimeout)));
            foreach (var server in _servers) server.Dispose();
        }
    }

    /// <summary>Completes when one of the tasks fails, with its failure.</summary>
    private static async Task Failed(IReadOnlyList<Task> tasks)
    {
        var running = tasks.ToList();
        while (running.Count > 0)
        {
            var ended = await Task.WhenAny(running);
            await ended;
            running.Remove(ended);
        }
    }

    /// <summary>Prints the HTTP addresses. A server whose HTTP port is in use runs without it.</summary>
    private void SayHttp()
    {
        var taken = _servers.Where(server => server.HttpPort is { } port && BindError(port) is not null).ToArray();
        var open = _servers.Except(taken).Select(server => server.HttpPort).OfType<int>().Distinct()
            .Select(port => $"http://{DevOptions.Host}:{port}").ToArray();
        if (open is [var first, ..])
        {
            Say($"HTTP at {string.Join(", ", open)}");
            Say($"console at {first}/");
        }
        foreach (var server in taken)
            ServerLog.Own.Warn($"port {server.HttpPort} is in use, so server {server.Id} has no HTTP port; "
                + "choose others with --http-port");
    }

    /// <summary>Fails early, so that a running ensemble is not mistaken for this one.</summary>
    private static void RefuseTakenPort(int port)
    {
        if (BindError(port) is not { } e) return;
        throw new RefusedException(
            e.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? $"Port {port} of {DevOptions.Host} is in use; another ensemble may be running there."
                : $"Port {port} of {DevOptions.Host} cannot be used: {e.Message}.");
    }

    /// <summary>Returns the error from binding a port; null if it is free.</summary>
    private static SocketException? BindError(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Parse(DevOptions.Host), port);
            listener.Start();
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
    }

    private void Prepare()
    {
        try
        {
            if (options.Fresh && Directory.Exists(options.Data))
                DeleteServers([.. Directory.GetDirectories(options.Data).Where(IsServerFolder)]);
            OwnerOnly.CreateFolder(options.Data);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"The data folder {options.Data} cannot be written: {e.Message}");
        }
        catch (ConfigurationException e)
        {
            throw new RefusedException($"{e.Message} Nothing was deleted.");
        }
        foreach (var server in _servers) server.Prepare();
    }

    /// <summary>
    /// Clears the servers' folders, or none of them if a server is still running. The lock files stay, so that no server can start
    /// meanwhile.
    /// </summary>
    private static void DeleteServers(string[] folders)
    {
        var held = new List<DataFolder>();
        try
        {
            foreach (var folder in folders) held.Add(DataFolder.Open(folder));
            foreach (var folder in held) folder.Clear();
        }
        finally
        {
            foreach (var folder in held) folder.Dispose();
        }
    }

    // Only folders that this command created are deleted.
    private static bool IsServerFolder(string folder)
        => int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            && File.Exists(Path.Combine(folder, ServerProcess.ConfigFile));

    /// <summary>Restarts a server whenever it exits, unless <c>--no-restart</c> is set.</summary>
    private async Task KeepAsync(ServerProcess server, CancellationToken stop)
    {
        var pause = _shortInterval;
        while (true)
        {
            var exitCode = await server.ExitAsync(stop);
            if (!_ready && exitCode is ExitCode.Refused or ExitCode.Usage or ExitCode.DataError)
                throw new RefusedException(
                    $"Server {server.Id} did not start; its log is {options.Folder(server.Id)}/server.log.");
            if (!options.Restart)
            {
                ServerLog.Own.Warn($"server {server.Id} exited with code {exitCode}");
                return;
            }
            pause = DateTime.UtcNow - server.StartedAt > _stableUptime ? _shortInterval : pause;
            ServerLog.Own.Warn($"server {server.Id} exited with code {exitCode}; restarting it");
            await Task.Delay(pause, stop);
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 4, _longestPause.Ticks));
            server.Start();
        }
    }

    /// <summary>Prints "ready" once every server serves, then each leader change and each restarted server that serves again.</summary>
    private async Task WatchAsync(CancellationToken stop)
    {
        string? leader = null;
        var serving = new int[_servers.Length]; // which start of each server is known to serve
        while (true)
        {
            var starts = _servers.Select(server => server.Starts).ToArray();
            var started = _servers.Select(server => server.HasStarted).ToArray();
            var reports = await Task.WhenAll(_servers.Select(server =>
                ServerReport.AskAsync(options.ClientAddress(server.Id), _statusTimeout, stop)));

            var leading = Array.FindIndex(reports, report => report.Leads);
            if (leading >= 0)
            {
                var now = $"server {leading + 1} leads, epoch {reports[leading].Epoch}";
                if (now != leader) Say(leader = now);
            }
            var serves = reports.Select((report, i) => report.Serves && started[i]).ToArray();
            for (var i = 0; i < reports.Length; i++)
            {
                // A report may come from a process that has exited since.
                if (!serves[i] || serving[i] == starts[i] || starts[i] != _servers[i].Starts) continue;
                serving[i] = starts[i];
                if (_ready) Say($"server {i + 1} serves again");
            }
            var settled = leading >= 0 && !serves.Contains(false);
            if (!_ready && settled)
            {
                _ready = true;
                ServerLog.Own.Info($"ready: {string.Join(',', options.Ids.Select(options.ClientAddress))}");
            }
            await Task.Delay(settled ? _steadyInterval : _shortInterval, stop);
        }
    }

    private static void Say(string line) => ServerLog.Own.Info($"zab: {line}");
}
