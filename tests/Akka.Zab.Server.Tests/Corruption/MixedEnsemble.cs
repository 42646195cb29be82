using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Server.Tests.Corruption;

/// <summary>
/// Three servers. The one whose files are damaged is the real program; the other two run in this process, where they start
/// several times faster.
/// </summary>
/// <param name="folder">Has each server's data in a subfolder named after its id.</param>
/// <param name="settings">More settings under akka.zab.</param>
internal sealed class MixedEnsemble(string folder, string settings = "") : IAsyncDisposable
{
    // Metrics in one process are told apart by server id, so these differ from those of other tests.
    public const int Intact = 201, Damaged = 202, Lagging = 203;

    public static readonly int[] All = [Intact, Damaged, Lagging];

    private readonly int[] _ports = FreePorts.Of(6);
    private readonly Dictionary<int, (ActorSystem System, Task Released)> _systems = [];
    private ZabProcess? _process;

    /// <summary>What the server <see cref="Damaged"/> has logged since its last start.</summary>
    public string Output => _process?.Output ?? "";

    public void Start(params int[] ids)
    {
        foreach (var id in ids)
        {
            if (id == Damaged)
            {
                _process = ZabProcess.Start("server", "--config", WriteConfiguration(id));
                continue;
            }
            var plan = FolderOfFiles.Read(WriteConfiguration(id), "akka.loglevel=OFF", "akka.stdout-loglevel=OFF");
            var system = ActorSystem.Create(plan.SystemName, plan.Config);
            // Termination callbacks run in reverse order, so this one follows the member's, which releases the data folder.
            var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            system.RegisterOnTermination(released.SetResult);
            _systems[id] = (system, released.Task);
            _ = ZooKeeperPort.Get(system);
        }
    }

    /// <summary>Stops a server cleanly.</summary>
    public async Task StopAsync(int id)
    {
        if (id == Damaged)
        {
            _process!.Terminate();
            Assert.Equal(0, await _process.ExitAsync());
            await KillAsync();
        }
        else if (_systems.Remove(id, out var server))
        {
            await Task.WhenAll(server.System.Terminate(), server.Released).WaitAsync(Hang.Limit);
        }
    }

    /// <summary>Ends the server <see cref="Damaged"/> with SIGKILL.</summary>
    public async Task KillAsync()
    {
        if (_process is { } process) await process.DisposeAsync();
        _process = null;
    }

    public Task<ZabClient> ConnectAsync(int id) => ZabClient.ConnectAsync(ClientAddress(id));

    public async Task<bool> ServesAsync(int id) =>
        (await ServerReport.AskAsync(ClientAddress(id), Hang.Limit, CancellationToken.None)).Serves;

    public async Task WaitUntilServingAsync(params int[] ids)
    {
        foreach (var id in ids) await WaitAsync($"server {id} serves", () => ServesAsync(id));
    }

    /// <summary>Waits for a condition. Fails at once if a server ends by itself.</summary>
    public async Task WaitAsync(string what, Func<Task<bool>> holds)
    {
        if (!await Poll.HoldsAsync(CheckAsync, Hang.Limit, intervalMs: 20))
            Assert.Fail($"This did not hold within {Hang.Limit.TotalSeconds} s: {what}.");

        async Task<bool> CheckAsync()
        {
            if (await holds()) return true;
            Assert.False(_process is { HasExited: true }, $"Server {Damaged} ended before this held: {what}.");
            foreach (var (id, (system, _)) in _systems)
                if (Zab.Get(system).WhenStopped is { IsCompleted: true } stopped) Assert.Fail($"Server {id} stopped: {await stopped}");
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await Task.WhenAll(_systems.Keys.ToArray().Select(StopAsync));
    }

    private string ClientAddress(int id) => $"127.0.0.1:{_ports[id - Intact]}";

    private string WriteConfiguration(int id)
    {
        var members = new MemberList(_ports[3..]) { FirstId = Intact };
        var file = Path.Combine(folder, $"{id}.conf");
        File.WriteAllText(file, $$"""
            {{members.Hocon}}
            akka { actor.provider = remote, loglevel = INFO }
            akka.zab {
              server-id = {{id}}
              data-dir = "{{Path.Combine(folder, $"{id}")}}"
              client-port { host = "127.0.0.1", port = {{_ports[id - Intact]}} }
              # A server explains why there is no leader once it resends its vote at the longest interval.
              election.longest-resend = 100ms
              {{settings}}
            }
            """);
        return file;
    }
}
