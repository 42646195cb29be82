using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Benchmarks.Backups;

/// <summary>
/// The time and memory of <c>zab restore</c>, <c>backup</c>, <c>verify</c>, <c>export</c> and <c>import</c>, from
/// process start to exit, and what the clients of a standalone server notice of a backup.
/// </summary>
internal static class BackupRun
{
    public const int ValueBytes = 128;

    private const int PerFolder = 1000;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(10);

    /// <param name="sizes">The numbers of znodes.</param>
    /// <param name="work">A folder for the files.</param>
    public static async Task RunAsync(int[] sizes, string work)
    {
        Console.WriteLine("| znodes | command | seconds | peak resident MiB | notes |\n|---:|---|---:|---:|---|");
        foreach (var znodes in sizes)
            await RunAsync(znodes, work);
        Console.WriteLine($"\nValues have {ValueBytes} bytes, of which half are random. Memory includes the .NET runtime.");
    }

    private static async Task RunAsync(int znodes, string work)
    {
        var (file, data) = (Path.Combine(work, "zab.backup"), Path.Combine(work, "servers", "1"));
        var config = Path.Combine(data, "zab.conf");
        Generate(znodes, file);
        GC.Collect(2, GCCollectionMode.Aggressive, blocking: true, compacting: true);

        await using var server = new ZabEnsemble(Path.Combine(work, "servers"));
        await server.StartAsync(new Shape(Servers: 1));
        var emptyHeap = await server.LiveHeapAsync(1);
        server.Kill(1);
        var settings = await File.ReadAllTextAsync(config);
        Directory.Delete(data, recursive: true);
        Directory.CreateDirectory(data);
        await File.WriteAllTextAsync(config, settings);

        var restore = await MeasureAsync("restore", file, "--config", config, "--data", data);
        server.Launch(1);
        var start = await server.ServesAsync(1);
        await server.WhenIdleAsync();
        var tree = await server.LiveHeapAsync(1) - emptyHeap;
        Print(
            "restore FILE", restore,
            $"{(restore.Peak - tree) >> 20} MiB beyond the tree of {tree >> 20} MiB; the server then starts in "
            + $"{start.TotalSeconds:f1} s");

        await using (var client = await ZabClient.ConnectAsync(server.Hosts))
        {
            await SlowestWriteAsync(client, Task.Delay(TimeSpan.FromSeconds(1)));
            var usual = await SlowestWriteAsync(client, Task.Delay(TimeSpan.FromSeconds(2)));
            await server.WhenIdleAsync();
            var before = server.Memory(1, "VmRSS");
            var backup = MeasureAsync("backup", file, "--servers", server.Hosts);
            var (peak, slowest) = (PeakAsync(() => server.Memory(1, "VmRSS"), backup), SlowestWriteAsync(client, backup));
            Print("backup", await backup,
                $"{new FileInfo(file).Length >> 20} MiB file; the server grows by {(await peak - before) >> 20} MiB; "
                + $"slowest write {(await slowest).TotalMilliseconds:f0} ms, {usual.TotalMilliseconds:f0} ms without a backup");
        }

        await server.WhenIdleAsync();
        await server.StopAsync();
        Print("verify", await MeasureAsync("verify", file), "");
        var copy = Path.Combine(work, "servers", "copy");
        var replay = await MeasureAsync("restore", Path.Combine(data, "history"), "--config", config, "--data", copy);
        Print("restore FOLDER", replay, $"{(replay.Peak - tree) >> 20} MiB beyond the tree");

        server.Launch(1);
        await server.ServesAsync(1);
        await server.WhenIdleAsync();
        var export = Path.Combine(work, $"{znodes}.json");
        await CountRequestsAsync("export", "/", "-o", export);
        await CountRequestsAsync("import", export, "--to", "/copy");
        await using var reader = await ZabClient.ConnectAsync(server.Hosts);
        if (await reader.GetAllChildrenNumberAsync("/copy") is var imported && imported < znodes)
            throw new InvalidOperationException($"zab import has written {imported} of {znodes} znodes.");

        async Task CountRequestsAsync(params string[] arguments)
        {
            var before = await RequestsAsync();
            var result = await MeasureAsync([.. arguments, "--servers", server.Hosts]);
            Print(arguments[0], result, $"{await RequestsAsync() - before:n0} requests");
        }

        Task<long> RequestsAsync() => Mntr.ReadAsync(server.Endpoint(1), "zk_packets_received");

        void Print(string command, (TimeSpan Time, long Peak) result, string notes) =>
            Console.WriteLine($"| {znodes:n0} | {command} | {result.Time.TotalSeconds:f2} | {result.Peak >> 20} | {notes} |");
    }

    public static void Generate(int znodes, string path)
    {
        var (random, edit, now) = (new Random(1), ZnodeTree.Empty.Edit(), DateTimeOffset.UtcNow);
        var zxid = Zxid.Of(1, 0);
        for (var i = 0; i < znodes; i++)
        {
            var (folder, child) = Math.DivRem(i, PerFolder);
            if (child == 0)
                Create($"/f{folder}", [], folder + 1);
            var value = new byte[ValueBytes];
            random.NextBytes(value.AsSpan(0, ValueBytes / 2));
            Create($"/f{folder}/znode-{child}", value, child + 1);
        }

        using var file = File.Create(path);
        foreach (var part in SnapshotFile.Compress(edit.Commit(), now))
            file.Write(part);

        void Create(string znode, byte[] value, int creations) => edit.ApplyUnanswered(
            new LoggedTxn(new TxnHeader(++zxid, now.ToUnixTimeMilliseconds(), 0, 0), new CreateTxn(znode, value, Acl.Open, 0, creations)));
    }

    public static async Task<(TimeSpan Time, long Peak)> MeasureAsync(params string[] arguments)
    {
        var watch = Stopwatch.StartNew();
        using var process = ZabProcess.CommandFor(arguments, ZabEnsemble.Measured).Start();
        var (errors, exit) = (process.StandardError.ReadToEndAsync(), process.WaitForExitAsync());
        var peak = PeakAsync(() => PeakOf(process), exit);
        await exit;
        var time = watch.Elapsed;
        return process.ExitCode == 0
            ? (time, await peak)
            : throw new InvalidOperationException($"zab {arguments[0]} failed: {await errors}");
    }

    private static long PeakOf(Process process)
    {
        try
        {
            process.Refresh();
            return process.PeakWorkingSet64;
        }
        catch (InvalidOperationException)
        {
            // The process has just exited.
            return 0;
        }
    }

    private static async Task<long> PeakAsync(Func<long> read, Task until)
    {
        var peak = 0L;
        for (; !until.IsCompleted; await Task.Delay(SampleInterval))
            peak = Math.Max(peak, read());
        return peak;
    }

    private static async Task<TimeSpan> SlowestWriteAsync(ZabClient client, Task until)
    {
        var slowest = 0L;
        for (; !until.IsCompleted; await Task.Delay(SampleInterval))
        {
            var watch = Stopwatch.StartNew();
            await client.SetDataAsync("/f0", []);
            slowest = Math.Max(slowest, watch.Elapsed.Ticks);
        }

        return TimeSpan.FromTicks(slowest);
    }
}
