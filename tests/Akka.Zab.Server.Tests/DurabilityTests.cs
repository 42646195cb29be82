using System.Diagnostics;

namespace Akka.Zab.Server.Tests;

/// <summary>What an acknowledgement is worth: the kernel's own count of what reached the disks.</summary>
[Trait("Tier", "System")]
public class DurabilityTests(ServerProcesses shared) : IClassFixture<ServerProcesses>
{
    const string Strace = "/usr/bin/strace";
    const int Writes = 40;

    /// <summary>Counts the times that a process makes its journal durable.</summary>
    sealed class SyncCounter : IDisposable
    {
        readonly Process _strace;
        readonly string _file = Path.GetTempFileName();

        SyncCounter(int process)
        {
            _strace = new Command(Strace, "-f", "-y", "-e", "trace=fsync,fdatasync", "-o", _file, "-p", $"{process}").Start();
        }

        public static async Task<SyncCounter> AttachAsync(int process)
        {
            var counter = new SyncCounter(process);
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            while (true)
            {
                var line = await counter._strace.StandardError.ReadLineAsync(patience.Token)
                    ?? throw new InvalidOperationException("strace could not attach.");
                if (line.Contains("attached", StringComparison.Ordinal)) return counter;
            }
        }

        /// <summary>How many there were.</summary>
        public async Task<int> StopAsync()
        {
            Command.Signal(_strace.Id, "INT");
            await _strace.StandardError.ReadToEndAsync();
            await _strace.WaitForExitAsync();
            return File.ReadLines(_file).Count(line =>
                line.Contains("journal.db", StringComparison.Ordinal)
                && !line.Contains("resumed>", StringComparison.Ordinal));
        }

        public void Dispose()
        {
            if (!_strace.HasExited) _strace.Kill();
            _strace.Dispose();
            File.Delete(_file);
        }
    }

    /// <summary>
    /// Writes one after the other cannot share a sync: each costs one on two servers at least. Not always the same two,
    /// and one that comes late may sync several writes at once, so it is all servers' syncs together that are counted. Nor
    /// does a lone write wait for more than one sync on any server; but the log is written back into the database now and
    /// then, which takes two more.
    /// </summary>
    [ToolFact(Strace)]
    public async Task Every_acknowledged_write_was_synced_to_the_disks_of_a_quorum_and_no_server_needed_more_than_one_sync()
    {
        var ensemble = await shared.SharedAsync();
        var syncs = await CountSyncsOfWritesAsync(ensemble, ensemble.Ports, servers: [1, 2, 3]);
        var counted = $"{Writes} writes, syncs of the three servers: {string.Join(", ", syncs)}";
        Assert.True(syncs.Sum() >= 2 * Writes, counted);
        Assert.True(syncs.All(n => n <= Writes + 4), counted);
    }

    /// <summary>With one of three gone, nothing is acknowledged that both others have not synced.</summary>
    [ToolFact(Strace)]
    public async Task Every_acknowledged_write_was_synced_by_both_servers_when_the_third_is_gone()
    {
        var ensemble = await shared.SharedAsync();
        var leader = await ensemble.LeaderAsync();
        var gone = ensemble.ProcessOf(leader % 3 + 1);
        int[] left = [leader, (leader + 1) % 3 + 1];
        ZabProcess.Signal(gone, "STOP");
        try
        {
            var syncs = await CountSyncsOfWritesAsync(ensemble, [ensemble.Ports[leader - 1]], left);
            Assert.True(syncs.All(n => n >= Writes), $"{Writes} writes, syncs of the two servers: {string.Join(", ", syncs)}");
        }
        finally
        {
            ZabProcess.Signal(gone, "CONT");
        }
    }

    /// <summary>How often each of the servers synced its journal while a client wrote.</summary>
    static async Task<IReadOnlyList<int>> CountSyncsOfWritesAsync(
        ServerProcesses ensemble, IReadOnlyList<int> ports, IReadOnlyList<int> servers)
    {
        using var client = new RawClient(ports);
        var parent = $"/durable-{Guid.NewGuid()}";
        Assert.Equal(0, (await client.CreateAsync(parent, []))!.Error);
        var counters = new List<SyncCounter>();
        try
        {
            foreach (var server in servers) counters.Add(await SyncCounter.AttachAsync(ensemble.ProcessOf(server)));
            for (var i = 0; i < Writes; i++) Assert.Equal(0, (await client.CreateAsync($"{parent}/{i}", [1]))!.Error);
            var syncs = new List<int>();
            foreach (var counter in counters) syncs.Add(await counter.StopAsync());
            return syncs;
        }
        finally
        {
            foreach (var counter in counters) counter.Dispose();
        }
    }
}
