using System.Diagnostics;
using System.Net;

namespace Akka.Zab.Nemesis;

/// <summary>One <c>zab server</c> in its network.</summary>
internal sealed class ServerProcess(
    int id, string folder, SmallDisk disk, Network network, Surroundings surroundings)
{
    // No promise: the ensemble is given up then, because the run would never end.
    static readonly TimeSpan _patience = TimeSpan.FromMinutes(2);

    Process? _process;
    bool _isMeantToRun;
    string? _complaint;
    string _lastWords = "";

    public int Id => id;

    public SmallDisk Disk => disk;

    /// <summary>What its journal says.</summary>
    public JournalCopy Journal { get; } =
        new(id, () => surroundings.ConnectTo(Path.Combine(folder, "data", "journal.db")));

    string Data => Path.Combine(folder, "data");

    string Log => Path.Combine(folder, "server.log");

    public IPEndPoint Endpoint { get; } = new(Network.AddressOf(id), Surroundings.ClientPort);

    /// <summary>How the server has ended by itself; null if it never has.</summary>
    public string? Complaint => _complaint ??= _isMeantToRun && _process!.HasExited
        ? $"server {id} has ended by itself, with {_process.ExitCode}. {_lastWords}\n{Tail()}"
        : null;

    public void Start()
    {
        _process?.Dispose();
        _process = ZabProcess.CommandFor(["server", "--config", Configuration(), "--data", Data, "--log", Log]).Under(network.In(id)).Start();
        _process.ErrorDataReceived += (_, said) => _lastWords = said.Data ?? _lastWords;
        _process.OutputDataReceived += (_, _) => { };
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
        _isMeantToRun = true;
    }

    public void Kill()
    {
        // If it has ended already, nobody may overlook it.
        _ = Complaint;
        _isMeantToRun = false;
        _process!.Kill();
        _process.WaitForExit();
    }

    /// <summary>Kills it, and takes its data folder away, with its journal if that is there.</summary>
    public void LoseFolder()
    {
        Kill();
        if (surroundings.Database is null) Journal.BeginAnew(Lose);
        else Lose();

        void Lose() => Directory.Delete(Data, recursive: true);
    }

    /// <summary>Damages one file of the stopped server, starts it, and waits until it has verified its data folder.</summary>
    public async Task DamageAndStartAsync(DamageKind kind, Random random)
    {
        Journal.Suspend();
        string? damage = null;
        try
        {
            damage = FileDamage.Apply(Data, kind, random);
        }
        catch (IOException)
        {
            // A flip in a hole of a sparse file needs space, and the disk may be full.
        }
        Start();
        // The client port opens after the verification.
        await WaitForAnswerAsync("");
        var setAside = Directory.Exists(Data) ? Directory.GetDirectories(Data, "damaged-*") : [];
        // The disk is too small to keep them.
        foreach (var files in setAside) Directory.Delete(files, recursive: true);
        Journal.Resume(isNew: setAside.Length > 0);
        if (damage is not null) Console.WriteLine($"  server {id}: {damage}: {(setAside.Length > 0 ? "repaired" : "harmless")}");
    }

    public void Pause() => Signal("STOP");

    public void Resume() => Signal("CONT");

    /// <summary>Ends it in order.</summary>
    public async Task StopAsync()
    {
        if (Complaint is not null) return;
        _isMeantToRun = false;
        _process!.StandardInput.Close();
        await _process.WaitForExitAsync();
        if (_process.ExitCode != 0)
            _complaint = $"server {id} was stopped, and ended with {_process.ExitCode}:\n{Tail()}";
    }

    /// <summary>Waits until it leads or follows, for two minutes at most.</summary>
    /// <returns>Whether it does.</returns>
    public Task<bool> ServesAgainAsync() => WaitForAnswerAsync("Mode: ");

    async Task<bool> WaitForAnswerAsync(string text)
    {
        for (var began = Stopwatch.GetTimestamp(); Complaint is null; await Task.Delay(50))
        {
            if (await AnswersAsync(text)) return true;
            if (Stopwatch.GetElapsedTime(began) > _patience) break;
        }
        return false;
    }

    /// <summary>True if the server answers <c>srvr</c>, and the answer contains the text.</summary>
    async Task<bool> AnswersAsync(string text) =>
        (await FourLetterClient.TryAskAsync(Endpoint, "srvr", TimeSpan.FromSeconds(2)))?.Contains(text, StringComparison.Ordinal) ?? false;

    /// <summary>The end of its log.</summary>
    public string Tail() => string.Join('\n', File.ReadLines(Log).TakeLast(15));

    string Configuration()
    {
        var file = Path.Combine(folder, "zab.conf");
        if (File.Exists(file)) return file;
        File.WriteAllText(file, surroundings.Hocon(id));
        return file;
    }

    void Signal(string signal)
    {
        if (!Command.Signal(_process!.Id, signal)) throw new InvalidOperationException($"Cannot send SIG{signal}: {Complaint}");
    }
}
