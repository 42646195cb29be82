namespace Akka.Zab.Nemesis;

/// <summary>
/// What happens to the servers and to their network, as chance has it: something to the processes, to a disk
/// and to the network, at the same time. Each fault ends by itself, and at the latest when it is asked to.
/// </summary>
internal sealed class Faults(
    IReadOnlyList<ServerProcess> servers, Network network, Surroundings surroundings, int seed)
{
    readonly Lock _lock = new();
    readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>How often each happened.</summary>
    public IReadOnlyDictionary<string, int> Counts => _counts;

    /// <summary>Lets things happen until it is stopped, and puts them right again.</summary>
    public Task RunAsync(CancellationToken stop) => Task.WhenAll(
        LaneAsync(
            new Random(seed), stop,
            [
                ("a server is killed", KillAsync), ("all servers are killed", KillAllAsync),
                ("a server is paused", PauseAsync), ("a server is stopped", StopAsync),
                ("a server loses its data folder", LoseFolderAsync), .. FileFaults,
            ]),
        LaneAsync(new Random(seed + 1), stop, ("a disk is full", FillAsync)),
        surroundings.Database is null ? Task.CompletedTask
            : LaneAsync(
                new Random(seed + 2), stop,
                ("the database is away", StopDatabaseAsync), ("the database ends its connections", DisconnectAsync)),
        surroundings.Certificates is null ? Task.CompletedTask
            : LaneAsync(new Random(seed + 3), stop, ("a certificate has expired", ExpireAsync)),
        LaneAsync(
            new Random(~seed), stop,
            ("a server is cut off", IsolateAsync), ("two servers are cut off from each other", CutPairAsync),
            ("a server is heard by another no more, and hears it", CutOneWayAsync), ("messages are lost", LoseAsync)));

    /// <summary>Damage to files. With PostgreSQL, the data folder has none that hold data.</summary>
    (string Name, Func<Random, CancellationToken, Task> Do)[] FileFaults => surroundings.Database is not null ? [] :
    [
        ("a bit of a file is flipped", (chance, _) => DamageAsync(DamageKind.BitFlip, chance)),
        ("a file is truncated", (chance, _) => DamageAsync(DamageKind.Truncation, chance)),
        ("a file is deleted", (chance, _) => DamageAsync(DamageKind.Deletion, chance)),
    ];

    async Task LaneAsync(
        Random chance, CancellationToken stop, params (string Name, Func<Random, CancellationToken, Task> Do)[] faults)
    {
        lock (_lock)
            foreach (var (name, _) in faults) _counts.TryAdd(name, 0);
        while (true)
        {
            // One after the other, in an order that chance has: so none is rare.
            chance.Shuffle(faults);
            foreach (var (name, happen) in faults)
            {
                await WaitAsync(chance.Next(500, 4000), stop);
                if (stop.IsCancellationRequested) return;
                lock (_lock) _counts[name]++;
                await happen(chance, stop);
            }
        }
    }

    async Task KillAsync(Random chance, CancellationToken stop)
    {
        var server = Any(chance);
        server.Kill();
        await WaitAsync(chance.Next(3000), stop);
        server.Start();
    }

    async Task StopAsync(Random chance, CancellationToken stop)
    {
        var server = Any(chance);
        await server.StopAsync();
        await WaitAsync(chance.Next(1000), stop);
        server.Start();
    }

    async Task LoseFolderAsync(Random chance, CancellationToken stop)
    {
        var server = AnyThatMayLoseData(chance);
        server.LoseFolder();
        await WaitAsync(chance.Next(3000), stop);
        server.Start();
    }

    async Task DamageAsync(DamageKind kind, Random chance)
    {
        var server = AnyThatMayLoseData(chance);
        if (chance.Next(2) == 0) server.Kill();
        else await server.StopAsync();
        // The damage draws a varying count of numbers, which must not change the faults that follow.
        await server.DamageAndStartAsync(kind, new Random(chance.Next()));
    }

    async Task KillAllAsync(Random chance, CancellationToken stop)
    {
        foreach (var server in servers) server.Kill();
        await WaitAsync(chance.Next(500), stop);
        foreach (var server in servers) server.Start();
    }

    async Task PauseAsync(Random chance, CancellationToken stop)
    {
        var server = Any(chance);
        server.Pause();
        await WaitAsync(chance.Next(100, 5000), stop);
        server.Resume();
    }

    async Task FillAsync(Random chance, CancellationToken stop)
    {
        var disk = Any(chance).Disk;
        disk.Fill();
        await WaitAsync(chance.Next(100, 5000), stop);
        disk.Free();
    }

    async Task StopDatabaseAsync(Random chance, CancellationToken stop)
    {
        surroundings.Database!.Stop();
        await WaitAsync(chance.Next(100, 5000), stop);
        surroundings.Database.Restart();
    }

    Task DisconnectAsync(Random chance, CancellationToken stop)
    {
        surroundings.Disconnect();
        return Task.CompletedTask;
    }

    async Task ExpireAsync(Random chance, CancellationToken stop)
    {
        var server = Any(chance).Id;
        surroundings.Certificates!.Issue(server, isValid: false);
        await WaitAsync(chance.Next(100, 5000), stop);
        surroundings.Certificates.Issue(server, isValid: true);
    }

    Task IsolateAsync(Random chance, CancellationToken stop)
    {
        var one = Any(chance).Id;
        return CutAsync(
            [.. Others(one).SelectMany(other => new[] { (one, other), (other, one) })], chance.Next(100, 5000), stop);
    }

    Task CutPairAsync(Random chance, CancellationToken stop)
    {
        var (one, other) = Pair(chance);
        return CutAsync([(one, other), (other, one)], chance.Next(100, 5000), stop);
    }

    Task CutOneWayAsync(Random chance, CancellationToken stop) =>
        CutAsync([Pair(chance)], chance.Next(100, 5000), stop);

    /// <summary>Some packets, a few at a time.</summary>
    async Task LoseAsync(Random chance, CancellationToken stop)
    {
        for (var bursts = chance.Next(10, 50); bursts > 0 && !stop.IsCancellationRequested; bursts--)
        {
            await CutAsync([Pair(chance)], chance.Next(1, 20), stop);
            await WaitAsync(chance.Next(1, 40), stop);
        }
    }

    async Task CutAsync((int From, int To)[] ways, int milliseconds, CancellationToken stop)
    {
        foreach (var (from, to) in ways) network.Cut(from, to);
        await WaitAsync(milliseconds, stop);
        foreach (var (from, to) in ways) network.Join(from, to);
    }

    ServerProcess Any(Random chance) => servers[chance.Next(servers.Count)];

    /// <summary>
    /// The servers that keep their data must be a quorum, or acknowledged writes are lost for good. So while one server has no
    /// vote, only that one loses data.
    /// </summary>
    ServerProcess AnyThatMayLoseData(Random chance) => servers.FirstOrDefault(one => !one.Journal.HasVote) ?? Any(chance);

    IEnumerable<int> Others(int id) => servers.Select(server => server.Id).Where(other => other != id);

    (int One, int Other) Pair(Random chance)
    {
        var one = Any(chance).Id;
        var others = Others(one).ToArray();
        return (one, others[chance.Next(others.Length)]);
    }

    /// <summary>Waits for so long, or until it is stopped.</summary>
    static async Task WaitAsync(int milliseconds, CancellationToken stop) =>
        await Task.Delay(milliseconds, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
