using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;

namespace Akka.Zab.Benchmarks.Soak;

/// <summary>Runs three servers under light churn, and checks that each <see cref="Resource"/> levels off.</summary>
internal static class SoakRun
{
    private const int Samples = 30;

    // The faults interrupt a few clients. More failures would mean that the servers were not exercised.
    private const double MaxFailedShare = 0.1;

    // A server keeps the latest 16,384 transactions for resumed watches.
    private const int WarmUpWrites = 20_000;

    // The other buffers of recent writes are shrunk, because this load would take a day to fill them.
    private const string Settings = """
        akka.zab { reconfig = on, acl.super-digest = "super:kAnvLuxETrkA0peVoeYnhpnnDx8=" }
        akka.zab { history-in-memory = 1MiB, history-on-disk = 1MiB, snapshot.every-transactions = 2000 }
        """;

    /// <summary>Returns true if the churn ran, all resources levelled off, and no server logged an error.</summary>
    public static async Task<bool> RunAsync(TimeSpan duration, string work)
    {
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"), only: "zkdelay");
        var shape = new Shape { IsRelayed = true };
        await using var ensemble = new ZabEnsemble(Path.Combine(work, "zab")) { MoreSettings = Settings };
        var routes = ensemble.RelayedPorts(shape).ToArray();
        var relays = routes.Select(route => new DelayRelay(tools, [route])).ToArray();
        try
        {
            await ensemble.StartAsync(shape);
            await using (var client = await ZabClient.ConnectAsync(ensemble.Hosts))
            {
                await client.CreateAsync(Churn.Shared, []);
                for (var i = 0; i < WarmUpWrites; i++) await client.SetDataAsync(Churn.Shared, []);
            }
            var churn = new Churn(ensemble);
            var sampling = SampleAsync(ensemble, duration);
            var results = await Task.WhenAll(
                sampling,
                RepeatAsync("closed sessions", 1, churn.WireSessionAsync, sampling),
                RepeatAsync("expired sessions", 1, churn.BrokenSessionAsync, sampling),
                RepeatAsync("Akka applications", 2, churn.ApplicationAsync, sampling),
                RepeatAsync("broken server connections", 47, BreakConnectionsAsync, sampling),
                RepeatAsync("leadership transfers", 110, churn.TransferLeadershipAsync, sampling));
            var errors = shape.Ids.SelectMany(id => File.ReadLines(ensemble.Log(id)))
                .Where(static line => line.StartsWith("[ERROR]", StringComparison.Ordinal)).ToList();
            Console.WriteLine(string.Join('\n', [$"errors in the servers' logs: {errors.Count}", .. errors.Take(5)]));
            var passed = errors.Count == 0 && !results.Contains(false);
            Console.WriteLine(passed ? "passed" : "FAILED");
            return passed;
        }
        finally
        {
            foreach (var relay in relays) relay.Dispose();
        }

        Task BreakConnectionsAsync(int number)
        {
            var index = number % relays.Length;
            relays[index].Dispose();
            relays[index] = new DelayRelay(tools, [routes[index]]);
            return relays[index].SetRoundTripAsync(0);
        }
    }

    private static async Task<bool> RepeatAsync(string name, int seconds, Func<int, Task> step, Task end)
    {
        var (count, failed, lastFailure) = (0, 0, "");
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(seconds));
        while (await Task.WhenAny(end, timer.WaitForNextTickAsync().AsTask()) != end)
        {
            try
            {
                await step(count++);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                (failed, lastFailure) = (failed + 1, $", the last with: {e.Message}");
            }
        }
        Console.WriteLine($"{name}: {count}, of which {failed} failed{lastFailure}");
        return failed <= count * MaxFailedShare;
    }

    private static async Task<bool> SampleAsync(Ensemble ensemble, TimeSpan duration)
    {
        var series = (
            from resource in Resource.All
            from id in ensemble.Shape.Ids
            select (Resource: resource, Id: id, Values: new List<long>())).ToList();
        Console.WriteLine($"minute\t{string.Join('\t', series.Select(static one => $"{one.Resource.Name} {one.Id}"))}");
        var watch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(duration / Samples);
        for (var i = 0; i < Samples; i++)
        {
            await timer.WaitForNextTickAsync();
            foreach (var (resource, id, values) in series) values.Add(await ReadAsync(resource, ensemble, id));
            Console.WriteLine(
                $"{watch.Elapsed.TotalMinutes:0.0}\t{string.Join('\t', series.Select(static one => one.Values[^1]))}");
        }

        var areLevel = true;
        foreach (var (resource, id, values) in series)
        {
            var (earlier, later) = Resource.Levels(values);
            var isLevel = later - earlier <= resource.Tolerance;
            Console.WriteLine($"server {id}, {resource.Name}: {earlier} then {later}, {(isLevel ? "level" : "GROWS")}");
            areLevel &= isLevel;
        }
        return areLevel;
    }

    private static async Task<long> ReadAsync(Resource resource, Ensemble ensemble, int id)
    {
        const int attempts = 5;
        for (var attempt = 1; ; attempt++)
        {
            await ensemble.ServesAsync(id);
            try
            {
                return await resource.ReadAsync(ensemble, id);
            }
            catch (InvalidOperationException) when (attempt < attempts)
            {
                // A server reports no metrics during an election.
            }
        }
    }
}
