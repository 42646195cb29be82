using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Clients;

namespace Akka.Zab.Nemesis;

/// <summary>
/// A new ensemble of three lives through faults, then through calm, and what its clients were told is held against what
/// they were promised.
/// </summary>
internal sealed class Round(int seed, TimeSpan faulty, string folder)
{
    const string EndsByItself = "no server ends by itself, or with an error";
    const int Clients = 5;
    const int ThinkMs = 40;

    static readonly int[] _ids = [1, 2, 3];

    // No promise: the run would never end.
    static readonly TimeSpan _patience = TimeSpan.FromMinutes(2);

    readonly ClientLog _log = new();
    readonly List<Violation> _violations = [];

    /// <summary>Runs it, and says what did not hold.</summary>
    /// <param name="network">The servers' network.</param>
    /// <param name="tally">Is told how often each fault happened, and how much was done.</param>
    public async Task<IReadOnlyList<Violation>> RunAsync(Network network, Tally tally)
    {
        var surroundings = Surroundings.For(seed, _ids);
        using var database = surroundings.Database;
        Console.WriteLine($"seed {seed}: {surroundings}");
        var servers = _ids.Select(id =>
        {
            var place = Path.Combine(folder, $"{id}");
            return new ServerProcess(id, place, new SmallDisk(place), network, surroundings);
        }).ToArray();
        var journals = servers.Select(server => server.Journal).ToArray();
        foreach (var server in servers) server.Start();
        await AllServeAsync(servers, "at first");

        using var copied = new CancellationTokenSource();
        var copying = CopyAsync(journals, copied.Token);
        using var left = new CancellationTokenSource();
        using var silent = new CancellationTokenSource();
        var clients = Enumerable.Range(1, Clients).Select(id => new RecordedClient(
            _log, id, [.. servers.Select(server => server.Endpoint)], new Random(seed + (id * 1000)), 1000 * id))
            .ToArray();
        var connected = Task.WhenAll(clients.Select(client => client.RunAsync(left.Token)));
        var large = new LargeRequests(surroundings.Limits, new Random(seed));
        var asking = Task.WhenAll(clients.Select((client, i) => i == 0
            ? AskMuchAsync(client, large, tally, silent.Token)
            : AskAsync(client, new Random(seed + i), silent.Token)));

        var faults = new Faults(servers, network, surroundings, seed);
        using (var over = new CancellationTokenSource(faulty))
            await faults.RunAsync(over.Token);
        foreach (var (name, times) in faults.Counts) tally.AddFault(name, times);

        await AllServeAsync(servers, "after the faults");
        await silent.CancelAsync();
        await asking;
        if (_violations.Count == 0) await Task.WhenAll(clients.Select(ReadAllAsync));
        await left.CancelAsync();
        await connected;
        foreach (var server in servers)
        {
            await server.StopAsync();
            if (server.Complaint is { } complaint && _violations.Count == 0) Wrong(EndsByItself, complaint);
        }
        await copied.CancelAsync();
        await copying;
        foreach (var server in servers.Where(server => _violations.Count == 0 && !server.Journal.HasVote))
            Wrong("every server has its vote again", $"server {server.Id} has none after the calm:\n{server.Tail()}");
        if (_violations.Count == 0) Check(journals, large);
        Count(tally);
        foreach (var server in servers)
            server.Disk.Remove(_violations.Count == 0 ? null : Path.Combine(folder, $"copy-{server.Id}"));
        return _violations;
    }

    /// <summary>Waits until every server serves.</summary>
    async Task AllServeAsync(ServerProcess[] servers, string when)
    {
        foreach (var server in servers)
        {
            var serves = await server.ServesAgainAsync();
            if (server.Complaint is { } complaint) Wrong(EndsByItself, complaint);
            else if (!serves)
                Wrong("every server serves again", $"server {server.Id} does not {when}:\n{server.Tail()}");
        }
    }

    async Task AskAsync(RecordedClient client, Random chance, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(chance.Next(1, ThinkMs * 2), CancellationToken.None);
            switch (Wishes.Next(chance, _log.NextValue))
            {
                case null:
                    break;
                case []:
                    client.Leave();
                    break;
                case { } run:
                    client.TrySend(run);
                    break;
            }
        }
    }

    static async Task AskMuchAsync(RecordedClient client, LargeRequests requests, Tally tally, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(Random.Shared.Next(100, 2000), CancellationToken.None);
            var (limit, run) = requests.Next();
            tally.AddFault($"a message is as long as {limit}", client.TrySend(run) ? 1 : 0);
        }
    }

    /// <summary>The last answer to each client shows everything, after every event that it waits for.</summary>
    async Task ReadAllAsync(RecordedClient client)
    {
        var since = _log.Now;
        while (!client.IsIdle || !client.TrySend((OperationKind.SyncedRead, new GetData("/k0"))))
            await Patiently();
        while (!client.IsIdle)
            await Patiently();

        Task Patiently() => _log.Now - since < _patience.TotalMicroseconds ? Task.Delay(20)
            : throw new TimeoutException("A client has not been answered in the calm.");
    }

    static async Task CopyAsync(JournalCopy[] journals, CancellationToken stop)
    {
        while (true)
        {
            // Once more when it is stopped: all is written then.
            var last = stop.IsCancellationRequested;
            foreach (var journal in journals)
            {
                if (last) journal.Read();
                else journal.TryRead();
            }
            if (last) return;
            await Task.Delay(200, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    void Check(JournalCopy[] journals, LargeRequests large)
    {
        var events = _log.Events;
        var committed = CommittedHistories.Of(journals, _log, _violations);
        var history = new CommittedHistory(committed);
        _violations.AddRange(large.Check(events));
        _violations.AddRange(SequentialConsistency.Check(events, history));
        _violations.AddRange(WatchStreams.Check(events, history, settled: false));
        // Only what depends on no clock of ours: when a session was last heard from is known to nobody here.
        _violations.AddRange(SessionLifetimes.Check(
            events, history, [], new SessionBounds(0, 0, CalmSince: long.MaxValue / 2, End: 0)));
        _violations.AddRange(ClientChecks.Linearizable(
            Operations.Of(events, CommittedHistories.SeenBy(committed, events, _log.Now))));
    }

    void Count(Tally tally)
    {
        var events = _log.Events;
        tally.AddWork("operations that were answered", events.OfType<Returned>().Count());
        tally.AddWork("operations that were not", events.OfType<GaveUp>().Count());
        tally.AddWork("events of watches", events.OfType<WatchFired>().Count());
        tally.AddWork("sessions that expired", events.OfType<SessionExpired>().Count());
    }

    void Wrong(string rule, string what) => _violations.Add(new Violation(rule, _log.Now, what));
}
